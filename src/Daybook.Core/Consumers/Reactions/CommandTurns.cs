using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Jobs;
using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>
/// Runs one partition of a reaction by command (docs/design/order.md). Records take turns in the book's order. In the turn of a decision,
/// the participants deliver their events too. A commit whose events nobody has asked for delivers them in its own turn, so none is lost.
/// </summary>
internal sealed class CommandTurns(EffectRun run, PartitionFeed feed, EffectTurns turns, ReactionBatches cursor, EarlyBranches branches)
{
    /// <summary>Returns when all records before an offset are handled.</summary>
    public async ValueTask TakeAsync(List<ProjectedEvent> events, JournalOffset until, CancellationToken stop)
    {
        foreach (var decision in await ReadDecisionsAsync(until, stop).ConfigureAwait(false))
        {
            await TakeRecordsAsync(events, decision.Position.Offset, stop).ConfigureAwait(false);
            await ServeWhileAsync(token => turns.WaitAsync(decision.Number, token), stop).ConfigureAwait(false);
            await DeliverTransactionAsync(decision, stop).ConfigureAwait(false);
        }
        await TakeRecordsAsync(events, until, stop).ConfigureAwait(false);
    }

    /// <summary>A batch does not show the participants of a decision, nor a decision without events. The records that a repartitioning
    /// has placed are left out, because their own numbers give the order by command.</summary>
    private async ValueTask<List<JournalStep>> ReadDecisionsAsync(JournalOffset until, CancellationToken stop)
    {
        var decisions = new List<JournalStep>();
        var copiedEnd = run.Context.Book!.Storage.Former?.CopiedEndOf(feed.Partition) ?? default;
        var from = cursor.Next > copiedEnd ? cursor.Next : copiedEnd;
        while (from < until)
        {
            var batch = await feed.ReadStepsAsync(from, int.CreateSaturating(until.Value - from.Value), null, stop).ConfigureAwait(false);
            decisions.AddRange(batch.Steps.Where(step => IsShared(step) && step.Position.Offset < until)
                .Select(step => step with { Events = [] }));
            from = batch.Next;
        }
        return decisions;

        static bool IsShared(JournalStep step) =>
            step is { Kind: TransactionStep.Decided, Number.IsStored: true, Participants.Length: > 0 };
    }

    /// <summary>Handles records among which there is no decision with participants.</summary>
    private async ValueTask TakeRecordsAsync(List<ProjectedEvent> events, JournalOffset until, CancellationToken stop)
    {
        var end = BatchDecoder.CountBefore(events, until);
        while (cursor.Next < until)
        {
            var first = Find(BatchDecoder.CountBefore(events, cursor.Next), recorded => !branches.IsHandled(recorded));
            if (cursor.Next < OffsetOf(first))
                await cursor.HandOverAsync([], OffsetOf(first), stop).ConfigureAwait(false);
            if (first == end)
                return;
            var place = events[first].Recorded.Sequence;
            var through = await ServeWhileAsync(token => turns.WaitAsync(place, token), stop).ConfigureAwait(false);
            if (cursor.Next > OffsetOf(first))
                continue;
            var later = Find(first, recorded => recorded.Sequence > through || branches.IsHandled(recorded));
            await cursor.HandOverAsync(events[first..later], OffsetOf(later), stop).ConfigureAwait(false);
        }

        int Find(int from, Func<RecordedEvent, bool> matches) =>
            events.FindIndex(from, end - from, each => matches(each.Recorded)) is >= 0 and var index ? index : end;

        JournalOffset OffsetOf(int index) => index < end ? events[index].Recorded.Position.Offset : until;
    }

    /// <summary>Merges the branches by rank. Ties go to the coordinator, and then to the participants in their stored order.</summary>
    private async ValueTask DeliverTransactionAsync(JournalStep decision, CancellationToken stop)
    {
        var own = await branches.ReadAsync(decision.Position.Offset, stop).ConfigureAwait(false);
        var others = await ServeWhileAsync(
            token => Task.WhenAll(decision.Participants.Select(each => AskAsync(each, belowRank: 0, token))), stop).ConfigureAwait(false);
        int?[] ranks = [own.NextRank, .. others!];
        while (ranks.Min() is { } least)
        {
            var next = Array.IndexOf(ranks, least);
            ranks[next] = null;
            var below = Math.Max(least + 1, ranks.Min() ?? int.MaxValue);
            ranks[next] = next == 0
                ? await branches.DeliverAsync(own, below).ConfigureAwait(false)
                : await ServeWhileAsync(token => AskAsync(decision.Participants[next - 1], below, token), stop).ConfigureAwait(false);
        }
        await branches.RecordAsync(own, stop).ConfigureAwait(false);

        Task<int?> AskAsync(PartitionId participant, int belowRank, CancellationToken token) => turns.InsistAsync(
            () => new BranchRpc(participant, new(run.Effect.Id.Name, decision.Transaction, decision.Number, belowRank)), token);
    }

    /// <summary>Serves the requests of other partitions while it waits for them.</summary>
    /// <returns>The result of the wait, or the default value if a request has moved the cursor. None moves it past a decision.</returns>
    private async ValueTask<T?> ServeWhileAsync<T>(Func<CancellationToken, Task<T>> wait, CancellationToken stop)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var requests = turns.Requests!;
        var at = cursor.Next;
        var waiting = wait(ending.Token);
        try
        {
            while (cursor.Next == at)
            {
                if (waiting.IsCompleted)
                    return await waiting.ConfigureAwait(false);
                using (Job.SuspendWatch()) // the partition whose turn it is reports what is stuck
                    await Task.WhenAny(waiting, requests.Arrival).ConfigureAwait(false);
                if (requests.First is { } request)
                    requests.Complete(request, await branches.ServeAsync(request, stop).ConfigureAwait(false));
            }
            return default;
        }
        finally
        {
            if (!waiting.IsCompleted)
                await run.Context.Scheduler.CancelAsync(ending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await ((Task)waiting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
