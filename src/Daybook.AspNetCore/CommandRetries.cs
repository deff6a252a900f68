using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.AspNetCore;

/// <summary>Recognizes a request as the retry of a recorded command, where its id or its body alone would not show that.</summary>
/// <param name="context">The request.</param>
/// <param name="key">Its idempotency key.</param>
/// <param name="options">The options of its command.</param>
internal sealed class CommandRetries(HttpContext context, RequestKey key, CommandOptions options)
{
    /// <summary>Whether <see cref="OutcomeAsync"/> may find another user's outcome. It cannot compare the content of commands, so only
    /// a text key shows who sent the first attempt.</summary>
    public bool MayBeOfOtherUser => key.IsGuid
        && (RequestKey.IdOf(context.User) is not null || context.RequestServices.GetService<IAuthenticationSchemeProvider>() is not null);

    /// <summary>The id to send a command with: the former one if its tenant has used that. The book behind an application's own
    /// <see cref="IDaybook"/> cannot be asked here, so it looks up the former id itself, until the calling async method returns.</summary>
    public ValueTask<CommandId> IdAsync<TCommand>(Func<CommandId, TCommand> commandOf)
        where TCommand : notnull =>
        key.Former is { } former && ServedBook.IsConnected(context) ? ChooseAsync(former, commandOf) : new(key.Announce());

    /// <summary>The id, where the book looks up the former one itself.</summary>
    public CommandId Announce() => key.Announce();

    /// <summary>The recorded command that a body stands for, although it is not valid today; null when there is none. Sending it has no
    /// second effect, and lets behaviors deny access to its outcome.</summary>
    /// <param name="readings">Each makes a command of the body and an id, or throws.</param>
    public async ValueTask<CreatedCommand<TCommand>?> RecordedAsync<TCommand>(
        IEnumerable<Func<CommandId, ValueTask<CreatedCommand<TCommand>>>> readings)
        where TCommand : notnull
    {
        if (await ServedBook.GatewayAsync(context).ConfigureAwait(false) is not { } gateway)
            return null;
        foreach (var (read, id) in from read in readings from id in key.Ids select (read, id))
        {
            CreatedCommand<TCommand> created;
            try
            {
                created = await read(id).ConfigureAwait(false);
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                continue;
            }
            var recorded = key.RecordedWith(id, created.Options);
            if (await gateway.IsRecordedAsync(created.Command, id, recorded, context.RequestAborted).ConfigureAwait(false))
                return created;
        }
        return null;
    }

    /// <summary>The recorded outcome of a command that the application's code refuses to create now; null when there is none.</summary>
    public async ValueTask<Outcome?> OutcomeAsync(string command, CommandOptions? identified = null)
    {
        var id = key.Announce();
        return await ServedBook.GatewayAsync(context).ConfigureAwait(false) is { } gateway
            ? await gateway.FindOutcomeAsync(command, id, identified ?? options, context.RequestAborted).ConfigureAwait(false)
            : null;
    }

    private async ValueTask<CommandId> ChooseAsync<TCommand>(CommandId former, Func<CommandId, TCommand> commandOf)
        where TCommand : notnull =>
        await ServedBook.GatewayAsync(context).ConfigureAwait(false) is { } gateway
        && await gateway.HasUsedFormerIdAsync(commandOf(former), key.Announce(), options, context.RequestAborted).ConfigureAwait(false)
            ? former
            : key.Id;
}
