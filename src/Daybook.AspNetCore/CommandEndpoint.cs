using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Daybook.AspNetCore;

/// <summary>An endpoint that sends the commands of one type.</summary>
/// <param name="commandOf">Makes the command of a body and the id that the client chose.</param>
/// <param name="json">How the body is read, and the result written.</param>
internal sealed class CommandEndpoint<TBody, TCommand>(Func<TBody, CommandId, TCommand> commandOf, GatewayJson json)
    where TBody : notnull
    where TCommand : notnull
{
    /// <summary>The address of what a command creates; null when it creates nothing.</summary>
    public Func<HttpRequest, TCommand, string>? Created { get; init; }

    public RouteHandlerBuilder Map(RouteGroupBuilder group, string pattern)
    {
        DescribedBodies.Add(GatewayJson.OfApplication(((IEndpointRouteBuilder)group).ServiceProvider), typeof(TBody), json.Strict);
        return group.MapPost(pattern, SendAsync)
            .WithMetadata(Descriptions.OfCommand<TBody>())
            .ProducesOutcome(typeof(TCommand), Created is null ? StatusCodes.Status200OK : StatusCodes.Status201Created)
            .ProducesProblems(400, 412, 413, 415, 422, 429, 500, 503, 504);
    }

    private async Task<IResult> SendAsync(HttpContext context, CancellationToken cancellationToken)
    {
        var tenant = ServedBook.TenantOf(context);
        var key = RequestKey.Of(context.Request, tenant ?? ServedBook.KeyScopeOf(context));
        var options = CommandHeaders.OptionsOf(context.Request) with { Tenant = tenant };
        var retries = new CommandRetries(context, key, options);
        using var body = await JsonBody.BufferedAsync(context.Request).ConfigureAwait(false);
        (TCommand Command, CommandId Id) sent;
        try
        {
            var read = (TBody)json.Parse(body, typeof(TBody));
            sent.Id = await retries.IdAsync(id => commandOf(read, id)).ConfigureAwait(false);
            sent.Command = commandOf(read, sent.Id);
        }
        catch (HttpProblemException e) when (e.IsAboutJson)
        {
            if (await retries.RecordedAsync(LenientReadings(body)).ConfigureAwait(false) is not { } recorded)
                throw;
            sent = recorded;
        }
        catch (Exception e) when (e is not DaybookException { IsTransient: true } && CommandGateway.MayOverrule(e, cancellationToken))
        {
            var name = typeof(TCommand).IsAbstract || typeof(TCommand) == typeof(object) ? "" : BookCatalog.NameOf(typeof(TCommand));
            if (await retries.OutcomeAsync(name).ConfigureAwait(false) is not { } recorded)
                throw;
            return new OutcomeResult(recorded) { Json = json.Responses, IsCreating = Created is not null };
        }
        if (!ServedBook.IsConnected(context))
            key.Announce(); // the book behind the application's own IDaybook looks up the former id
        var outcome = await ServedBook.Of(context).SendAsync(sent.Command, sent.Id, options, cancellationToken).ConfigureAwait(false);
        return new OutcomeResult(outcome, outcome is Outcome.Accepted ? Created?.Invoke(context.Request, sent.Command) : null)
        {
            Json = json.Responses,
        };
    }

    private IEnumerable<Func<CommandId, TCommand>> LenientReadings(MemoryStream body) =>
        json.Lenient.Select(lenient =>
            (Func<CommandId, TCommand>)(id => commandOf((TBody)JsonBody.Deserialize(body, typeof(TBody), lenient), id)));
}
