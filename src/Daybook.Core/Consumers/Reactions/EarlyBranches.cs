using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>
/// Delivers the branches of transactions when their decision's turn has come, which may be before earlier records of this partition.
/// The checkpoint never passes an unhandled record, so the book lists those that were handled ahead of it. Only the runner calls it.
/// </summary>
internal sealed class EarlyBranches(EffectRun run, ReactionBatches cursor, ReactionWindow window)
{
    /// <summary>The branches that were read, until the cursor has passed them.</summary>
    private readonly Dictionary<JournalOffset, CommandBranch> _branches = [];

    /// <summary>Whether this owner or an earlier one has delivered all events of an event's record.</summary>
    public bool IsHandled(RecordedEvent recorded) =>
        _branches.GetValueOrDefault(recorded.Position.Offset) is { Events.Count: 0 }
        || run.Progress.Stored.InBook?.Ahead.Contains(new(recorded.Position.Offset.Value, recorded.Metadata.CommandId.Value)) == true;

    /// <returns>The rank of the branch's next event; null if it is finished.</returns>
    public async ValueTask<int?> ServeAsync(BranchRequest request, CancellationToken stop)
    {
        if (request.Commit < cursor.Next)
            return null;
        var branch = await ReadAsync(request.Commit, stop).ConfigureAwait(false);
        foreach (var earlier in await PredecessorsAsync(branch, request, stop).ConfigureAwait(false))
        {
            await DeliverAsync(earlier, int.MaxValue).ConfigureAwait(false);
            await RecordAsync(earlier, stop).ConfigureAwait(false);
        }
        if (await DeliverAsync(branch, request.BelowRank).ConfigureAwait(false) is null)
            await RecordAsync(branch, stop).ConfigureAwait(false);
        return branch.NextRank;
    }

    public async ValueTask<CommandBranch> ReadAsync(JournalOffset offset, CancellationToken stop)
    {
        if (_branches.TryGetValue(offset, out var known))
            return known;
        foreach (var passed in _branches.Keys.Where(each => each < cursor.Next).ToList())
            _branches.Remove(passed);
        var events = await cursor.ReadRecordAsync(offset, stop).ConfigureAwait(false);
        var concerning = new Queue<ProjectedEvent>();
        await ConsumerThreads.CallAsync(run.Context.Scheduler, SelectAsync).ConfigureAwait(false);
        return _branches[offset] = new CommandBranch(offset, concerning);

        async ValueTask SelectAsync()
        {
            foreach (var projected in events.Where(each => !IsHandled(each.Recorded)))
            {
                if (await window.MayConcernAsync(projected).ConfigureAwait(false))
                    concerning.Enqueue(projected);
            }
        }
    }

    /// <returns>The rank of the branch's next event; null if none is left.</returns>
    public async ValueTask<int?> DeliverAsync(CommandBranch branch, int belowRank)
    {
        while (branch.NextRank < belowRank)
        {
            await window.DeliverAheadAsync(branch.Events.Peek()).ConfigureAwait(false);
            branch.Events.Dequeue();
        }
        return branch.NextRank;
    }

    /// <summary>Stores that a branch is handled. That takes a write to the coordinator only if the checkpoint cannot pass it yet.</summary>
    public async ValueTask RecordAsync(CommandBranch branch, CancellationToken stop)
    {
        if (branch.Offset == cursor.Next)
            await cursor.HandOverAsync([], branch.Offset.Plus(1), stop).ConfigureAwait(false);
        else if (branch.Unrecorded is { } command && run.Progress.Stored.InBook is { } book)
            await book.AddAheadAsync(new HandledRecord(branch.Offset.Value, command.Value), run.Feed.Epoch, stop).ConfigureAwait(false);
        branch.Unrecorded = null;
    }

    /// <summary>The unhandled branches that one follows on its streams, oldest first. They exist only if the coordinator passed their
    /// decisions before it ran by command.</summary>
    private async ValueTask<Stack<CommandBranch>> PredecessorsAsync(CommandBranch branch, BranchRequest request, CancellationToken stop)
    {
        var found = new Stack<CommandBranch>();
        var streams = branch.Streams.ToHashSet();
        foreach (var offset in request.Earlier.Where(each => each >= cursor.Next).Reverse())
        {
            var earlier = await ReadAsync(offset, stop).ConfigureAwait(false);
            if (!streams.Overlaps(earlier.Streams))
                continue;
            found.Push(earlier);
            streams.UnionWith(earlier.Streams);
        }
        return found;
    }
}
