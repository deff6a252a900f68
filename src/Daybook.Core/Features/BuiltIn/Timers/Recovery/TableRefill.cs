using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook.Core.Features;

/// <summary>
/// Writes events to the timer table that have no offsets to read them at. A sink takes a batch only if it advances the checkpoint, so each
/// advances it by one, and only the last reaches the target. A refill that is interrupted therefore starts over.
/// </summary>
/// <param name="table">The writer of the table, started on the partition.</param>
/// <param name="partition">The partition.</param>
/// <param name="epoch">The epoch of its owner.</param>
/// <param name="checkpoint">The table's checkpoint.</param>
/// <param name="target">Its checkpoint afterwards; greater.</param>
internal sealed class TableRefill(
    IProjectionWriter table, PartitionId partition, Epoch epoch, JournalOffset checkpoint, JournalOffset target)
{
    private const int BatchTimers = 4096;

    private List<ProjectedEvent> _events = [];
    private int _timers;

    /// <summary>Decides which timers belong to tenants.</summary>
    public ReservedKeys Reserved { get; init; }

    /// <summary>Removes timers that the table has from before: records that are gone may have cancelled them.</summary>
    public ValueTask RemoveAsync(IEnumerable<TimerRow> rows, CancellationToken cancellationToken)
    {
        var metadata = new EventMetadata { CommandId = default, Time = default };
        var recorded = new RecordedEvent(new StreamId(TimerTable.Name), default, default, EngineEvents.Ended, default, metadata);
        return AddAsync(new TimersEnded([.. rows.Select(row => row.Ended).Order()]), recorded, cancellationToken);
    }

    public async ValueTask AddAsync(object body, RecordedEvent recorded, CancellationToken cancellationToken)
    {
        var placed = recorded with { Position = new Position(partition, checkpoint) };
        _events.Add(new ProjectedEvent(body, placed) { AllowedPrefixes = Reserved.AllowedPrefixes });
        _timers += body is TimersEnded ended ? ended.Timers.Length : 1;
        if (_timers >= BatchTimers && checkpoint.Plus(1) < target)
            await WriteAsync(checkpoint.Plus(1), cancellationToken).ConfigureAwait(false);
    }

    public ValueTask CompleteAsync(CancellationToken cancellationToken) => WriteAsync(target, cancellationToken);

    private async ValueTask WriteAsync(JournalOffset next, CancellationToken cancellationToken)
    {
        await table.ApplyAsync(new ProjectionBatch(partition, epoch, checkpoint, next, _events), cancellationToken)
            .ConfigureAwait(false);
        (checkpoint, _events, _timers) = (next, [], 0);
    }
}
