using System.Runtime.CompilerServices;
using Daybook.Core.Log;
using Daybook.Core.Rpc;

namespace Daybook.Reactions;

/// <summary>
/// Makes the partitions of a side effect take turns in the book's order. Each keeps its own runner, progress and dead letters, and asks the
/// others before it delivers an event. The least event of all never waits, so there is no cycle.
/// </summary>
internal sealed class EffectTurns(EffectRun run, IPartitionClient journals)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);

    private readonly SequenceNumber[] _finished = new SequenceNumber[journals.Map.Count];
    private volatile StrongBox<SequenceNumber>? _next;

    /// <summary>Null for an outlet, and until a reaction has started.</summary>
    public BranchRequests? Requests { get; set; }

    public static DaybookException NotRunning(string effect, PartitionId partition) =>
        new(ErrorCode.Unavailable, $"'{effect}' does not run in order on partition {partition} yet; try again.");

    /// <summary>Waits until all partitions have finished what precedes a record. Earlier events of this one must be finished.</summary>
    /// <returns>The last place that may be delivered without another wait.</returns>
    public async Task<SequenceNumber> WaitAsync(SequenceNumber next, CancellationToken stop)
    {
        _next = new(next);
        run.Wake();
        _finished[run.Feed.Partition.Value] = SequenceNumber.MaxValue;
        await Task.WhenAll(journals.Map.All.Where(each => _finished[each.Value] < next)
            .Select(each => AskAsync(each, next, stop))).ConfigureAwait(false);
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
            throw NotRunning(call.Effect, run.Feed.Partition);
        }

        SequenceNumber Finished() => run.Progress.Checkpoint >= bound.End ? bound.Through
            : _next?.Value.Plus(call.Asker.Value < run.Feed.Partition.Value ? 0 : -1) ?? default;
    }

    /// <summary>Sends a request to another partition until it is answered.</summary>
    public async Task<T> InsistAsync<T>(Func<RpcRequest<T>> request, CancellationToken stop)
    {
        var scheduler = run.Context.Scheduler;
        while (true)
        {
            try
            {
                return await journals.QueryAsync(request(), stop).ConfigureAwait(false);
            }
            catch (DaybookException) // that partition is moving, has failed, or has an owner with an earlier release
            {
                await scheduler.DelayAsync(s_pause, scheduler.RunningClock(run.Context.Time), stop).ConfigureAwait(false);
            }
        }
    }

    private async Task AskAsync(PartitionId other, SequenceNumber place, CancellationToken stop)
    {
        var call = new TurnCall(run.Effect.Id.Name, run.Feed.Partition, place);
        _finished[other.Value] = await InsistAsync(() => new TurnRpc(other, call), stop).ConfigureAwait(false);
    }
}
