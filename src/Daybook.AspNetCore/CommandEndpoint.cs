using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Daybook.AspNetCore;

/// <summary>The body of an endpoint that reads none.</summary>
internal sealed class NoBody;

/// <summary>An endpoint that sends the commands of one type.</summary>
/// <param name="commandOf">Makes the command of a body, the id that the client chose and the rest of the request.</param>
/// <param name="json">How the body is read, and the result written.</param>
internal sealed class CommandEndpoint<TBody, TCommand>(Func<TBody, CommandId, HttpCommandContext, TCommand> commandOf, GatewayJson json)
    where TBody : notnull
    where TCommand : notnull
{
    /// <summary>The address of what a command creates; null when it creates nothing.</summary>
    public Func<HttpRequest, TCommand, string>? Created { get; init; }

    /// <inheritdoc cref="OutcomeResult.ShowsKeys"/>
    public bool ShowsKeys { get; init; }

    /// <inheritdoc cref="OutcomeResult.ShowsStream"/>
    public bool ShowsStream { get; init; } = true;

    private static bool HasBody => typeof(TBody) != typeof(NoBody);

    public RouteHandlerBuilder Map(RouteGroupBuilder group, string pattern)
    {
        var services = ((IEndpointRouteBuilder)group).ServiceProvider;
        DescribedBodies.Add(GatewayJson.OfApplication(services), typeof(TBody), json.Strict);
        SchemaNames.KeepDistinct(services);
        return group.MapPost(pattern, SendAsync)
            .WithMetadata(Descriptions.OfCommand<TBody>())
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
        (TCommand Command, CommandId Id) sent;
        try
        {
            var read = (TBody)(HasBody ? json.Parse(body, typeof(TBody)) : new NoBody());
            sent.Id = await retries.IdAsync(CommandOf(read, request)).ConfigureAwait(false);
            sent.Command = commandOf(read, sent.Id, request);
        }
        catch (HttpProblemException e) when (e.IsAboutJson)
        {
            if (await retries.RecordedAsync(LenientReadings(body, request)).ConfigureAwait(false) is not { } recorded)
                throw;
            sent = recorded;
        }
        catch (Exception e) when (e is not DaybookException { IsTransient: true } && CommandGateway.MayOverrule(e, cancellationToken))
        {
            var name = typeof(TCommand).IsAbstract || typeof(TCommand) == typeof(object) ? "" : BookCatalog.NameOf(typeof(TCommand));
            if (await retries.OutcomeAsync(name).ConfigureAwait(false) is not { } recorded)
                throw;
            return ResultOf(recorded, null, retries.MayBeOfOtherUser);
        }
        try
        {
            var outcome = await book.SendAsync(sent.Command, sent.Id, options, cancellationToken).ConfigureAwait(false);
            return ResultOf(outcome, outcome is Outcome.Accepted ? Created?.Invoke(context.Request, sent.Command) : null, false);
        }
        catch (DaybookException e) when (JsonBody.TooDeep(body, e) is { } problem)
        {
            throw problem;
        }
    }

    private Func<CommandId, TCommand> CommandOf(TBody body, HttpCommandContext request) => id => commandOf(body, id, request);

    private OutcomeResult ResultOf(Outcome outcome, string? created, bool isWithheld) => new(outcome, created)
    {
        Json = json.Responses,
        IsCreating = Created is not null,
        ShowsKeys = ShowsKeys,
        ShowsStream = ShowsStream,
        IsWithheld = isWithheld,
    };

    private IEnumerable<Func<CommandId, TCommand>> LenientReadings(BufferedBody body, HttpCommandContext request) =>
        json.Lenient.Select(lenient =>
            (Func<CommandId, TCommand>)(id => commandOf((TBody)JsonBody.Deserialize(body, typeof(TBody), lenient), id, request)));
}
