using System.Collections.Concurrent;
using Daybook.Reactions;

namespace Daybook.Core.Features;

/// <summary>Progress that each owner begins anew, and that is stored nowhere.</summary>
internal sealed class OwnerProgress : ICheckpoints
{
    private readonly ConcurrentDictionary<PartitionId, (Epoch Epoch, JournalOffset Next)> _partitions = new();

    public ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch, JournalOffset first,
        CancellationToken cancellationToken = default) =>
        ValueTask.FromResult(
            _partitions.AddOrUpdate(partition, (epoch, first), (_, known) => known.Epoch == epoch ? known : (epoch, first)).Next);

    public ValueTask AdvanceAsync(PartitionId partition, Epoch epoch, JournalOffset from, JournalOffset next,
        CancellationToken cancellationToken = default)
    {
        _partitions[partition] = (epoch, next);
        return ValueTask.CompletedTask;
    }

    public ValueTask SkipAsync(RecordedEvent skipped, CancellationToken cancellationToken = default) => ValueTask.CompletedTask;

    public ValueTask<int> SkippedAsync(PartitionId partition, CancellationToken cancellationToken = default) => ValueTask.FromResult(0);

    public ValueTask FlushAsync(CancellationToken cancellationToken = default) => ValueTask.CompletedTask;
}
