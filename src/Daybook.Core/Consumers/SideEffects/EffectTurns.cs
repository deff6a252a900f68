using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Jobs;
using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>
/// Makes the partitions of a side effect take turns in the book's order. Each keeps its own runner, progress and dead letters, and asks the
/// others before it delivers an event. The least event of all never waits, so there is no cycle.
/// </summary>
internal sealed class EffectTurns(EffectRun run, AtomicSource journals)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);

    private readonly SequenceNumber[] _finished = new SequenceNumber[journals.Count];
    private volatile RecordedEvent? _next;

    /// <summary>Waits until all partitions have finished what precedes an event. Earlier events of this one must be finished.</summary>
    /// <returns>The last place that may be delivered without another wait.</returns>
    public async ValueTask<SequenceNumber> WaitAsync(RecordedEvent next, CancellationToken stop)
    {
        _next = next;
        run.Wake();
        _finished[run.Feed.Partition.Value] = SequenceNumber.MaxValue;
        using var unwatched = Job.SuspendWatch(); // the partition whose turn it is reports what is stuck
        await Task.WhenAll(journals.Partitions.Where(each => _finished[each.Value] < next.Sequence)
            .Select(each => AskAsync(each, next.Sequence, stop))).ConfigureAwait(false);
        return _finished.Min();
    }

    /// <inheritdoc cref="TurnRpc"/>
    public async ValueTask<SequenceNumber> FinishedAsync(TurnCall call, SequenceBound bound, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, run.Ending);
        try
        {
            await run.WaitForAsync(() => Finished() >= call.Place, either.Token).ConfigureAwait(false);
            return SequenceNumber.Max(call.Place, Finished());
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw call.NotRunning(run.Feed.Partition);
        }

        SequenceNumber Finished() => run.Progress.Checkpoint >= bound.End ? bound.Through
            : _next?.Sequence.Plus(call.Asker.Value < run.Feed.Partition.Value ? 0 : -1) ?? default;
    }

    private async Task AskAsync(PartitionId other, SequenceNumber place, CancellationToken stop)
    {
        var (scheduler, call) = (run.Context.Scheduler, new TurnCall(run.Effect.Id.Name, run.Feed.Partition, place));
        while (_finished[other.Value] < place)
        {
            try
            {
                _finished[other.Value] = await journals.Owners.QueryAsync(new TurnRpc(other, call), stop).ConfigureAwait(false);
            }
            catch (DaybookException) // that partition is moving, has failed, or has an owner with an earlier release
            {
                await scheduler.DelayAsync(s_pause, scheduler.RunningClock(run.Context.Time), stop).ConfigureAwait(false);
            }
        }
    }
}
