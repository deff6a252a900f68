using System.Runtime.InteropServices;

namespace Daybook.Core.Partition;

/// <summary>Counts how many commands of a coordinator's running batches name each stream, and so knows which would have to wait.</summary>
/// <param name="threshold">See <see cref="PartitionLimits.BatchThreshold"/>.</param>
internal sealed class Contention(int threshold)
{
    private readonly Dictionary<string, Demand> _streams = [];

    /// <summary>The batch that a new command should queue behind; null if none of its streams is contended.</summary>
    public TransactionBatch? Ahead(BatchMember member)
    {
        Demand highest = default;
        foreach (var target in member.Wanted)
        {
            if (_streams.TryGetValue(target.Stream.Value, out var demand) && demand.Ahead is not null && demand.Commands > highest.Commands)
                highest = demand;
        }
        return highest.Commands >= threshold || (highest.Ahead is { } ahead && member.IsWide && ahead.Members[0].IsWide)
            ? highest.Ahead
            : null;
    }

    public void Add(TransactionBatch batch)
    {
        foreach (var member in batch.Members)
        {
            foreach (var target in member.Targets)
            {
                ref var demand = ref CollectionsMarshal.GetValueRefOrAddDefault(_streams, target.Stream.Value, out _);
                demand.Commands++;
                if (demand.Ahead?.Queue is null) // one long queue makes a better batch than two short ones
                    demand.Ahead = batch;
            }
        }
    }

    public void Remove(TransactionBatch batch)
    {
        foreach (var member in batch.Members)
        {
            foreach (var target in member.Targets)
            {
                _streams.Remove(target.Stream.Value, out var demand);
                if (demand.Commands > 1)
                    _streams.Add(target.Stream.Value, new Demand(demand.Commands - 1, demand.Ahead == batch ? null : demand.Ahead));
            }
        }
    }

    /// <param name="Commands">How many commands name the stream.</param>
    /// <param name="Ahead">One of their batches, behind which further commands queue.</param>
    private record struct Demand(int Commands, TransactionBatch? Ahead);
}
