using Microsoft.AspNetCore.Http;

namespace Daybook.AspNetCore;

/// <summary>A command that is ready to be sent.</summary>
internal readonly record struct CreatedCommand<TCommand>(TCommand Command, CommandId Id, CommandOptions Options);

/// <summary>How an endpoint creates its command from a request, and how it recognizes a retry.</summary>
internal abstract class CommandFactory<TBody, TCommand>
    where TCommand : notnull
{
    /// <summary>Whether a retry whose command cannot be created is recognized only by a hash that <see cref="Identify"/> adds.</summary>
    public virtual bool HashesRequest => false;

    /// <summary>The options to create the command with, and to find its first attempt if that fails.</summary>
    public virtual CommandOptions Identify(TBody body, HttpCommandContext request, CommandOptions options) => options;

    /// <summary>Must not be an async method: see <see cref="CommandRetries.IdAsync"/>.</summary>
    public abstract ValueTask<CommandId> IdAsync(TBody body, HttpCommandContext request, CommandRetries retries);

    public abstract ValueTask<CreatedCommand<TCommand>> CreateAsync(
        TBody body, CommandId id, HttpCommandContext request, CommandOptions options);
}

/// <summary>Creates the command synchronously. A retry is recognized by its command or by its receipt.</summary>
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
    private readonly bool _isPersonal = Receipts.PrivacyOf(typeof(TBody), typeof(TCommand)) != RequestPrivacy.None;

    public override bool HashesRequest => true;

    /// <summary>The hash survives forgetting, and any part of the body or address may end up in a personal member. Unless the route says
    /// which parts are safe, such a request gets no hash, and is recognized by its command or its encrypted receipt.</summary>
    public override CommandOptions Identify(TBody body, HttpCommandContext request, CommandOptions options)
    {
        var (http, user) = (request.Http, RequestKey.IdOf(request.Http.User));
        if (http.GetEndpoint()?.Metadata.GetMetadata<RequestIdentity>() is { } identity)
            return CommandGateway.IdentifiedBy(options, "", $"{user?.Length} {user} {identity.Of(body!, request)}");
        return _isPersonal ? options : CommandGateway.IdentifiedBy(options, body, $"{http.Request.Path}{http.Request.QueryString} {user}");
    }

    public override ValueTask<CommandId> IdAsync(TBody body, HttpCommandContext request, CommandRetries retries) => new(retries.Announce());

    public override async ValueTask<CreatedCommand<TCommand>> CreateAsync(
        TBody body, CommandId id, HttpCommandContext request, CommandOptions options) =>
        new(await commandOf(body, id, request).ConfigureAwait(false), id, options);
}
