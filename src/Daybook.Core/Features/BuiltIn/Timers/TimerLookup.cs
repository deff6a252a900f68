using System.Collections.Concurrent;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Projections;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>Finds pending timers in the <see cref="TimerTable"/>, which all owners share.</summary>
/// <param name="partitions">Reaches the owners.</param>
/// <param name="sink">The open sink.</param>
/// <param name="time">Limits the wait. It must run even if a test has stopped the book's clock.</param>
/// <param name="logger">Where to log.</param>
internal sealed class TimerLookup(IPartitionClient partitions, Func<IProjectionSink> sink, TimeProvider time, ILogger logger)
    : IPendingTimers
{
    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<(string Command, string Other, bool IsKept), bool> _reported = new();

    /// <summary>Returns the names under which the code sets timers of an aggregate. They stand in for events that are gone.</summary>
    public required Func<AggregateModel, IEnumerable<string>> NamesInCode { get; init; }

    private IReadModel<TimerRow> Table => field ??= sink().ReadModel(new TimerTable());

    public async ValueTask<FoundTimer> FindAsync(Target aggregate, string name, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(s_longestWait, time);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            return await ReadAsync(aggregate, name, ending.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is not DaybookException { IsTransient: true } && !cancellationToken.IsCancellationRequested)
        {
            var why = late.IsCancellationRequested ? $"No response within {s_longestWait.TotalSeconds} s." : ExceptionText.Of(e);
            throw new DaybookException(ErrorCode.Unavailable,
                $"The command needs the pending timers of '{aggregate.Stream}'. " +
                $"Nothing was written. Check the projection '{TimerTable.Name}', and try again. {why}", e);
        }
    }

    public async ValueTask<TimerNames> FindNamesAsync(Target aggregate, TimerNames known, CancellationToken cancellationToken)
    {
        var (version, _) = await partitions.ReadStateAsync(aggregate.Stream, aggregate.Model, null, cancellationToken)
            .ConfigureAwait(false);
        var isSet = new Dictionary<string, bool>(StringComparer.Ordinal);
        IEnumerable<string> earlier = known.Names;
        try
        {
            await foreach (var recorded in partitions.ReadEventsAsync(aggregate.Stream, version, ReadDirection.Backwards, cancellationToken)
                .TakeWhile(each => each.Version.Value > known.Version).ConfigureAwait(false))
            {
                var body = recorded.Type is EngineEvents.Scheduled or EngineEvents.Cancelled
                    ? aggregate.Model.Codec.ReadWithoutUpcasts(recorded.Type, recorded.Data.Span)
                    : null;
                if (((body as CommandScheduled)?.Name ?? (body as CancelledCommand)?.Name) is { } name)
                    isSet.TryAdd(name, body is CommandScheduled);
            }
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            earlier = earlier.Concat(NamesInCode(aggregate.Model));
        }
        var names = isSet.Keys.Union(earlier).Where(name => isSet.GetValueOrDefault(name, true));
        return new(version.Value, [.. names.Order(StringComparer.Ordinal)]);
    }

    public void Report(string command, AggregateModel addressed, AggregateModel other, bool isKept)
    {
        if (_reported.TryAdd((command, other.Category, isKept), true))
            logger.TimerAmbiguous(command, addressed.StateType.Name, other.StateType.Name, isKept ? "kept" : "cancelled");
    }

    private async ValueTask<FoundTimer> ReadAsync(Target aggregate, string name, CancellationToken token)
    {
        var (version, _) = await partitions.ReadStateAsync(aggregate.Stream, aggregate.Model, null, token).ConfigureAwait(false);
        if (version.Value == 0)
            return default;
        var partition = partitions.Map.Of(aggregate.Stream);
        var end = await new ReadBarrier(partitions, time).PassAsync(partition, aggregate.Stream.Value, token).ConfigureAwait(false);
        await partitions.ProjectedAsync(TimerTable.Name, new Position(partition, end.Plus(-1)), token).ConfigureAwait(false);

        var named = await Table.GetAsync(TimerTable.KeyOf(TimerTable.TimerOf(aggregate.Stream, name)), token).ConfigureAwait(false);
        var queued = named is null ? null : await Table.GetAsync(TimerTable.PlaceOf(partition, named.Ended), token).ConfigureAwait(false);
        return new(version.Value, queued?.Command?.Type, queued?.Command?.Headers?.GetValueOrDefault(CandidatesHeader.Name));
    }
}
