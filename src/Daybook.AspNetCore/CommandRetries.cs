using Daybook.Core.Partition;
using Microsoft.AspNetCore.Http;

namespace Daybook.AspNetCore;

/// <summary>Recognizes a request as the retry of a recorded command, where its id or its body alone would not show that.</summary>
/// <param name="context">The request.</param>
/// <param name="key">Its idempotency key.</param>
/// <param name="options">The options of its command.</param>
internal sealed class CommandRetries(HttpContext context, RequestKey key, CommandOptions options)
{
    /// <summary>The id to send a command with: the former one if its tenant has used that.</summary>
    public async ValueTask<CommandId> IdAsync<TCommand>(Func<CommandId, TCommand> commandOf)
        where TCommand : notnull =>
        key.Former is { } former && await ServedBook.ClientAsync(context).ConfigureAwait(false) is { } client
        && Found(client, commandOf(former)) is { } command
        && await client.Recorded.HasUsedAsync(command, former, options, context.RequestAborted).ConfigureAwait(false)
            ? former
            : key.Id;

    /// <summary>The recorded command that a body stands for, although it is not valid today; null when there is none. Sending it has no
    /// second effect, and lets behaviors deny access to its outcome.</summary>
    /// <param name="readings">Each makes a command of the body and an id, or throws.</param>
    public async ValueTask<(TCommand Command, CommandId Id)?> RecordedAsync<TCommand>(IEnumerable<Func<CommandId, TCommand>> readings)
        where TCommand : notnull
    {
        if (await ServedBook.ClientAsync(context).ConfigureAwait(false) is not { } client)
            return null;
        foreach (var (read, id) in from read in readings from id in key.Ids select (read, id))
        {
            if (Tried(client, read, id) is { } command
                && await client.Recorded.OfAsync(command, id, options, checksSender: true, context.RequestAborted).ConfigureAwait(false)
                    is not null)
                return ((TCommand)command.Command, id);
        }
        return null;
    }

    /// <summary>The recorded outcome of a command that the application's code refuses to create now; null when there is none.</summary>
    public async ValueTask<Outcome?> OutcomeAsync(string command)
    {
        var id = key.Announce();
        return await ServedBook.ClientAsync(context).ConfigureAwait(false) is { } client
            ? await client.Recorded.OfNameAsync(command, id, options, context.RequestAborted).ConfigureAwait(false)
            : null;
    }

    private static SentCommand? Found<TCommand>(BookClient client, TCommand command)
        where TCommand : notnull => Tried(client, _ => command, default);

    private static SentCommand? Tried<TCommand>(BookClient client, Func<CommandId, TCommand> read, CommandId id)
        where TCommand : notnull
    {
        try
        {
            return BookClient.Found(client.Models.Now, read(id));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;
        }
    }
}
