namespace Daybook.AspNetCore;

/// <summary>A command that is ready to be sent.</summary>
internal readonly record struct CreatedCommand<TCommand>(TCommand Command, CommandId Id, CommandOptions Options);

/// <summary>How an endpoint creates its command from a request, and how it recognizes a retry.</summary>
internal abstract class CommandFactory<TBody, TCommand>
    where TCommand : notnull
{
    /// <summary>Must not be an async method: see <see cref="CommandRetries.IdAsync"/>.</summary>
    public abstract ValueTask<CommandId> IdAsync(TBody body, HttpCommandContext request, CommandRetries retries);

    public abstract ValueTask<CreatedCommand<TCommand>> CreateAsync(
        TBody body, CommandId id, HttpCommandContext request, CommandOptions options);
}

/// <summary>Creates the same command for each retry.</summary>
internal sealed class PureFactory<TBody, TCommand>(Func<TBody, CommandId, HttpCommandContext, TCommand> commandOf)
    : CommandFactory<TBody, TCommand>
    where TCommand : notnull
{
    public override ValueTask<CommandId> IdAsync(TBody body, HttpCommandContext request, CommandRetries retries) =>
        retries.IdAsync(id => commandOf(body, id, request));

    public override ValueTask<CreatedCommand<TCommand>> CreateAsync(
        TBody body, CommandId id, HttpCommandContext request, CommandOptions options) =>
        new(new CreatedCommand<TCommand>(commandOf(body, id, request), id, options));
}

/// <summary>Looks up data that may change between two attempts, so a retry is recognized by its body, address and user.</summary>
internal sealed class LookupFactory<TBody, TCommand>(Func<TBody, CommandId, HttpCommandContext, Task<TCommand>> commandOf)
    : CommandFactory<TBody, TCommand>
    where TCommand : notnull
{
    public override ValueTask<CommandId> IdAsync(TBody body, HttpCommandContext request, CommandRetries retries) => new(retries.Announce());

    public override async ValueTask<CreatedCommand<TCommand>> CreateAsync(
        TBody body, CommandId id, HttpCommandContext request, CommandOptions options)
    {
        var http = request.HttpContext.Request;
        var identified = CommandGateway.IdentifiedBy(options, body, $"{http.Path}{http.QueryString} {RequestKey.IdOf(request.User)}");
        return new(await commandOf(body, id, request).ConfigureAwait(false), id, identified);
    }
}
