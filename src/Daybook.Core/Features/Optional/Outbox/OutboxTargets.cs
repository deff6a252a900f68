using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>Finds the aggregates of a queued command, and the partition that remembers its id.</summary>
internal static class OutboxTargets
{
    /// <returns>Their stored names, as the book spells them; null if this release cannot read the command.</returns>
    public static async ValueTask<string[]?> OfAsync(BookClient client, OutboxEntry entry, CancellationToken cancellationToken) =>
        await RequestOfAsync(client, entry, cancellationToken).ConfigureAwait(false) is { } request
            ? [.. (request.All ?? [request.First]).Select(target => target.Stream.Value)]
            : null;

    /// <returns>Null if this release cannot read the command.</returns>
    public static async ValueTask<WriteRequest?> RequestOfAsync(BookClient client, OutboxEntry entry, CancellationToken cancellationToken)
    {
        try
        {
            return await OutboxBodies.RequestOfAsync(client, client.Models.Now, entry, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (!TransientErrors.Is(e))
        {
            return null;
        }
    }

    /// <summary>A generated id is unique in the book. A given one may belong to other commands in other partitions.</summary>
    public static async ValueTask<Outcome?> OutcomeOfAsync(BookClient client, OutboxEntry entry, CancellationToken cancellationToken)
    {
        var id = new CommandId(entry.Id);
        if (!entry.IsIdGiven)
        {
            return await client.OutcomeOfAsync(id, new StreamId(entry.Stream), cancellationToken).ConfigureAwait(false)
                ?? await client.OutcomeOfAsync(id, null, cancellationToken).ConfigureAwait(false); // its key may have another spelling
        }
        var streams = await OfAsync(client, entry, cancellationToken).ConfigureAwait(false);
        return await client.OutcomeOfAsync(id, new StreamId(streams?[0] ?? entry.Stream), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The outcome of this very command. Another may have a given id, so its fingerprint is compared too.</summary>
    public static async ValueTask<Outcome?> RecordedAsync(BookClient client, OutboxEntry entry, CancellationToken cancellationToken)
    {
        if (!entry.IsIdGiven)
            return await OutcomeOfAsync(client, entry, cancellationToken).ConfigureAwait(false);
        var command = await OutboxBodies.ReadAsync(client.Models.Now, entry, cancellationToken).ConfigureAwait(false);
        var outcome = await client.Recorded.OfAsync(command, new(entry.Id), entry.Options(), checksSender: false, cancellationToken)
            .ConfigureAwait(false);
        return outcome is Outcome.InDoubt doubt ? throw new DaybookException(ErrorCode.Unavailable, doubt.Cause) : outcome;
    }

    /// <summary>The outcome of this command's accepted replay, if any. Commands with the same given id share the ids of replays.</summary>
    public static async ValueTask<Outcome?> ReplayedAsync(BookClient client, OutboxEntry entry, CancellationToken cancellationToken)
    {
        var (id, accepted) = await LastAttemptAsync(client, entry, cancellationToken).ConfigureAwait(false);
        if (accepted is null || !entry.IsIdGiven)
            return accepted;
        return await OfAsync(client, entry, cancellationToken).ConfigureAwait(false) is null ? null
            : await RecordedAsync(client, entry with { Id = id.Value }, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A recorded rejection is final for its id, so a replay takes the next of a fixed sequence. An id is used only after the one
    /// before it was rejected, so at most one has an effect.</summary>
    /// <returns>The first id that was not rejected, and its outcome if it was accepted.</returns>
    public static async ValueTask<(CommandId Id, Outcome.Accepted? Accepted)> LastAttemptAsync(
        BookClient client, OutboxEntry entry, CancellationToken cancellationToken)
    {
        for (var id = new CommandId(entry.Id); ; id = new IdempotencyId(id.Value).ToCommandId("replay"))
        {
            var outcome = await OutcomeOfAsync(client, entry with { Id = id.Value }, cancellationToken).ConfigureAwait(false);
            if (outcome is not (Outcome.Rejected or Outcome.Conflict))
                return (id, outcome as Outcome.Accepted);
        }
    }
}
