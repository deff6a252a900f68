using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Daybook.AspNetCore;

/// <summary>The body of an endpoint that reads none.</summary>
internal sealed class NoBody;

/// <summary>An endpoint that sends the commands of one type.</summary>
/// <param name="factory">Makes the command of a body, the id that the client chose and the rest of the request.</param>
/// <param name="json">How the body is read, and the result written.</param>
internal sealed class CommandEndpoint<TBody, TCommand>(CommandFactory<TBody, TCommand> factory, GatewayJson json)
    where TBody : notnull
    where TCommand : notnull
{
    /// <summary>A request hash that matches no fingerprint.</summary>
    private const ulong OnlyByReceipt = ulong.MaxValue;

    private bool _validates;

    public CommandEndpoint(Func<TBody, CommandId, HttpCommandContext, TCommand> commandOf, GatewayJson json)
        : this(new PureFactory<TBody, TCommand>(commandOf), json)
    {
        if (typeof(TCommand).IsAssignableTo(typeof(Task)))
            throw new ArgumentException("An asynchronous function must also take a service and a CancellationToken: " +
                "(body, id, request, service, token), or (id, request, service, token) without a body.", nameof(commandOf));
    }

    /// <summary>The address of what a command creates; null when it creates nothing.</summary>
    public Func<HttpRequest, TCommand, string>? Created { get; init; }

    /// <inheritdoc cref="OutcomeResult.ShowsKeys"/>
    public bool ShowsKeys { get; init; }

    /// <inheritdoc cref="OutcomeResult.ShowsStream"/>
    public bool ShowsStream { get; init; } = true;

    /// <inheritdoc cref="CommandOptions.IsRebuilt"/>
    public bool IsRebuilt { get; init; } = true;

    private static bool HasBody => typeof(TBody) != typeof(NoBody);

    public RouteHandlerBuilder Map(RouteGroupBuilder group, string pattern)
    {
        var services = ((IEndpointRouteBuilder)group).ServiceProvider;
        DescribedBodies.Add(GatewayJson.OfApplication(services), typeof(TBody), json.Strict);
        SchemaNames.KeepDistinct(services);
        _validates = HasBody && BodyAnnotations.AreOn(services);
        var route = group.MapPost(pattern, SendAsync);
        GatewayCheck.Add(group, route);
        return route
            .WithMetadata(Descriptions.OfCommand<TBody>())
            .WithMetadata(new CommandRoute(typeof(TBody)))
            .ProducesOutcome(typeof(TCommand), Created is null ? StatusCodes.Status200OK : StatusCodes.Status201Created)
            .ProducesProblems(400, 412, 413, 415, 422, 429, 500, 503, 504);
    }

    private async Task<IResult> SendAsync(HttpContext context, CancellationToken cancellationToken)
    {
        var (book, tenant) = (ServedBook.Of(context), ServedBook.TenantOf(context));
        var key = RequestKey.Of(context.Request, tenant ?? ServedBook.KeyScopeOf(context));
        var options = CommandHeaders.OptionsOf(context.Request, tenant);
        var retries = new CommandRetries(context, key, options);
        var request = new HttpCommandContext(context, tenant);
        using var body = HasBody ? await JsonBody.BufferedAsync(context.Request).ConfigureAwait(false) : new BufferedBody();
        CreatedCommand<TCommand> sent;
        var (identified, identity) = (options, default(string));
        try
        {
            var read = (TBody)(HasBody ? json.Parse(body, typeof(TBody)) : new NoBody());
            identity = context.GetEndpoint()?.Metadata.GetMetadata<RequestIdentity>()?.Of(read, request);
            identified = factory.Identify(read, request, options);
            if (_validates)
                BodyAnnotations.Check(context, read, json.Strict, isCommand: !IsRebuilt);
            var id = await factory.IdAsync(read, request, retries).ConfigureAwait(false);
            sent = await factory.CreateAsync(read, id, request, identified).ConfigureAwait(false);
        }
        catch (HttpProblemException e) when (e.IsAboutJson)
        {
            if (await retries.RecordedAsync(LenientReadings(body, request, options)).ConfigureAwait(false) is not { } recorded)
                throw;
            sent = recorded;
        }
        catch (Exception e) when (e is not DaybookException { IsTransient: true } && CommandGateway.MayOverrule(e, cancellationToken))
        {
            var name = typeof(TCommand).IsAbstract || typeof(TCommand) == typeof(object) ? "" : BookCatalog.NameOf(typeof(TCommand));
            var asked = identified with
            {
                Receipt = Receipts.Of(request, body, identity),
                RequestHash = factory.HashesRequest && identified.RequestHash == 0 ? OnlyByReceipt : identified.RequestHash,
            };
            if (await retries.OutcomeAsync(name, asked).ConfigureAwait(false) is { } recorded)
                return ResultOf(recorded, RecordedAddress(recorded), !factory.HashesRequest && retries.MayBeOfOtherUser);
            if (Masked(e, body) is { } masked)
                throw masked;
            throw;
        }
        var receipt = Receipts.Of(request, body, identity) with
        {
            Address = Receipts.TryAddress(Created, context.Request, sent.Command),
            Privacy = identity is null ? Receipts.PrivacyOf(typeof(TBody), sent.Command.GetType()) : RequestPrivacy.None,
        };
        if (sent.Command.GetType() is var type && type != typeof(TCommand)
            && !await GatewayPolicies.AuthorizeAsync(context, [type]).ConfigureAwait(false))
            return TypedResults.Empty;
        try
        {
            var outcome = await PassAsync(book, sent, sent.Options with { Receipt = receipt, IsRebuilt = IsRebuilt }, cancellationToken)
                .ConfigureAwait(false);
            var address = outcome is Outcome.Accepted { Address: null }
                ? receipt.Address ?? Created?.Invoke(context.Request, sent.Command)
                : RecordedAddress(outcome);
            return ResultOf(outcome, address, false);
        }
        catch (DaybookException e) when (JsonBody.TooDeep(body, e) is { } problem)
        {
            throw problem;
        }
    }

    /// <summary>The web server logs an exception of the route's function, which may quote a body with personal data.</summary>
    /// <returns>Null if it has nothing to mask.</returns>
    private static Exception? Masked(Exception error, BufferedBody body)
    {
        if (error is HttpProblemException or DaybookException || Receipts.PrivacyOf(typeof(TBody)) != RequestPrivacy.Marked)
            return null;
        MaskedErrors.Note(error, CommandGateway.MaskOf(body.Bytes.Span));
        return MaskedErrors.MaskOf(error) is null ? null : MaskedErrors.Of(error);
    }

    private static ValueTask<Outcome> PassAsync(
        IDaybook book, CreatedCommand<TCommand> sent, CommandOptions options, CancellationToken cancellationToken) =>
        options.RequestHash == 0
            ? book.SendAsync(sent.Command, sent.Id, options, cancellationToken)
            : SendIdentifiedAsync(book, sent, options, cancellationToken);

    /// <summary>The first attempt may have been recorded by its content, before the route became asynchronous.</summary>
    private static async ValueTask<Outcome> SendIdentifiedAsync(
        IDaybook book, CreatedCommand<TCommand> sent, CommandOptions options, CancellationToken cancellationToken)
    {
        try
        {
            return await book.SendAsync(sent.Command, sent.Id, options, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.CommandIdReused)
        {
            return await book.SendAsync(sent.Command, sent.Id, options with { RequestHash = 0 }, cancellationToken).ConfigureAwait(false);
        }
    }

    private string? RecordedAddress(Outcome outcome) =>
        Created is not null && outcome is Outcome.Accepted { Address: [_, ..] address } ? address : null;

    private OutcomeResult ResultOf(Outcome outcome, string? created, bool isWithheld) => new(outcome, created)
    {
        Json = json.Responses,
        IsCreating = Created is not null,
        ShowsKeys = ShowsKeys,
        ShowsStream = ShowsStream,
        IsWithheld = isWithheld,
    };

    private IEnumerable<Func<CommandId, ValueTask<CreatedCommand<TCommand>>>> LenientReadings(
        BufferedBody body, HttpCommandContext request, CommandOptions options)
    {
        foreach (var lenient in json.Lenient)
        {
            yield return id =>
            {
                var read = (TBody)JsonBody.Deserialize(body, typeof(TBody), lenient);
                return factory.CreateAsync(read, id, request, factory.Identify(read, request, options));
            };
        }
    }
}
