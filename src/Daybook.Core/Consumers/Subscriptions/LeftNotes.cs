using Daybook.Core.Log;

namespace Daybook.Core.Consumers;

/// <summary>
/// Has the notes applied that their writer has left in the record: because that failed, the book's level was too low, or its process is a
/// standby, which cannot reach an owner. So every subscriber does it for all partitions. One caller at a time.
/// </summary>
internal sealed class LeftNotes(SubscriptionContext context, IReadOnlyList<PartitionId> partitions)
{
    private static readonly TimeSpan s_retry = TimeSpan.FromSeconds(30);

    private readonly Dictionary<PartitionId, (List<(ParkedRecord, bool)> Notes, long At)> _tried = [];

    /// <summary>The requests in flight. It never fails.</summary>
    public Task Applying { get; private set; } = Task.CompletedTask;

    public void Follow(SubscriptionState state)
    {
        if (!Applying.IsCompleted || state is { Parked: [], Replayed: null })
            return;
        if (partitions.Where(partition => TakeIfDue(partition, state.NotesIn(partition))).ToList() is [_, ..] due)
            Applying = ApplyAsync(due);
    }

    private bool TakeIfDue(PartitionId partition, List<(ParkedRecord, bool)> notes)
    {
        if (notes.Count == 0 || (_tried.TryGetValue(partition, out var last) && last.Notes.SequenceEqual(notes)
            && context.Time.GetElapsedTime(last.At) < s_retry))
            return false;
        _tried[partition] = (notes, context.Time.GetTimestamp());
        return true;
    }

    private async Task ApplyAsync(List<PartitionId> due)
    {
        await context.Scheduler.YieldAsync().ConfigureAwait(false);
        await Task.WhenAll(due.Select(context.TryApplyNotesAsync)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
