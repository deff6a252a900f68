using Daybook.Core.Log;
using Daybook.Jobs;

namespace Daybook.Core.Consumers;

/// <summary>
/// Has the notes applied that their writer has left in the record: because that failed, the book's level was too low, or its process is a
/// standby, which cannot reach an owner. So every subscriber does it for all partitions. One caller at a time.
/// </summary>
internal sealed class LeftNotes(SubscriptionContext context, IReadOnlyList<PartitionId> partitions) : IAsyncDisposable
{
    private static readonly TimeSpan s_retry = TimeSpan.FromSeconds(30);

    private readonly Dictionary<PartitionId, (List<(ParkedRecord, bool)> Notes, long At)> _tried = [];
    private volatile bool _isApplying;
    private Job? _job;

    public void Follow(SubscriptionState state)
    {
        if (_isApplying || state is { Parked: [], Replayed: null }
            || partitions.Where(partition => TakeIfDue(partition, state.NotesIn(partition))).ToList() is not [_, ..] due)
            return;
        _isApplying = true;
        _job = context.Jobs.StartOnce(context.OptionsOf("subscription-notes"), (_, _) => ApplyAsync(due), context.Closing);
    }

    public ValueTask DisposeAsync() => _job?.DisposeAsync() ?? default;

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
        await Task.WhenAll(due.Select(context.TryApplyNotesAsync)).ConfigureAwait(false);
        _isApplying = false;
    }
}
