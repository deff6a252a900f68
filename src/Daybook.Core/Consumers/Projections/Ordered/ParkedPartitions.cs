using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Log;
using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>The partitions on which an ordered build is parked, and the events that operators have skipped. Thread-safe.</summary>
/// <param name="writer">The build.</param>
/// <param name="epoch">The epoch of the owner that runs it.</param>
/// <param name="context">What it shares with other runners.</param>
/// <param name="restart">Has the build read all partitions again that are not parked.</param>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and late retries may still look at it.")]
internal sealed class ParkedPartitions(IProjectionWriter writer, Epoch epoch, ProjectionRunnerContext context, Action restart)
{
    private readonly CancellationTokenSource _ending = new();
    private readonly ConcurrentDictionary<PartitionId, (PoisonEventException Poison, Promise<bool> Resumed)> _parked = new();
    private readonly ConcurrentDictionary<PartitionId, (ParkedRetries Retries, ParkingSpot Spot)> _retried = new();
    private readonly ConcurrentDictionary<(StreamId, StreamVersion), Position> _skips = new();

    public IReadOnlyCollection<PartitionId> Partitions => [.. _parked.Keys];

    public IReadOnlyCollection<PoisonEventException> All => [.. _parked.Select(each => each.Value.Poison)];

    public PoisonEventException? Find(PartitionId partition) => _parked.GetValueOrDefault(partition).Poison;

    public Func<RecordedEvent, bool> CopySkips() => _skips.Keys.ToHashSet() is { Count: > 0 } skips
        ? recorded => skips.Contains((recorded.Stream, recorded.Version))
        : static _ => false;

    public void Add(PoisonEventException poison)
    {
        var ((partition, offset), resumed) = (poison.Recorded.Position, new Promise<bool>(context.Scheduler));
        context.Logger.StateChanged(
            writer.Projection.Label, partition, ProjectionState.Parked, offset, TextOf(poison), ExceptionText.Readable(poison));
        _parked[partition] = (poison, resumed);
        if (context.Options.RetriesAfterParking > 0)
            ScheduleRetry(poison, resumed.Task);
    }

    /// <summary>Resumes a partition for an operator, which starts its schedule of retries again.</summary>
    /// <returns>False if it is not parked, or not at that position.</returns>
    public bool TryResume(PartitionId partition, Position? skip)
    {
        if (Find(partition)?.Recorded is not { } at || (skip ?? at.Position) != at.Position)
            return false;
        if (skip is not null)
            _skips[(at.Stream, at.Version)] = at.Position;
        if (_retried.TryGetValue(partition, out var last))
            last.Retries.Forget(last.Spot);
        Unpark(partition);
        return true;
    }

    public void NotePassed(OrderedCheckpoint checkpoint)
    {
        foreach (var skip in _skips.Where(each => checkpoint.Covers(each.Value)))
            _skips.TryRemove(skip);
        foreach (var (_, (retries, spot)) in _retried.Where(each => checkpoint[each.Key] > each.Value.Spot.Offset))
            retries.Forget(spot);
    }

    public ProjectionStatus Describe(ProjectionStatus status, PoisonEventException poison) => status with
    {
        State = ProjectionState.Parked, ParkedAt = poison.Recorded, Error = TextOf(poison), Code = poison.Code, IsOverdue = false,
    };

    /// <inheritdoc cref="ParkedRetries.EndAsync"/>
    public async Task EndAsync()
    {
        await context.Scheduler.CancelAsync(_ending).ConfigureAwait(false);
        await Task.WhenAll(_retried.Values.Select(each => each.Retries.EndAsync().AsTask())).ConfigureAwait(false);
    }

    private string TextOf(PoisonEventException poison) => context.Decoder.Redact(poison.Recorded, ExceptionText.Of(poison));

    private void Unpark(PartitionId partition)
    {
        if (_parked.TryRemove(partition, out var parked) && parked.Resumed.TrySetResult(true))
            restart();
    }

    private void ScheduleRetry(PoisonEventException poison, Task resumed)
    {
        var (partition, offset) = poison.Recorded.Position;
        var scope = new AttemptScope(
            AttemptsState.KeyOf(writer.Projection, writer.Build, partition), epoch, context, () => offset, () => _ending.Token);
        var (retries, before) = _retried.GetValueOrDefault(partition);
        (retries ??= new ParkedRetries(writer.Projection, partition, scope, context.Book)).NoteSurvived(before);
        var (_, spot) = _retried[partition] = (retries, ParkingSpot.Of(offset, poison.Recorded));
        context.Jobs.StartOnce(new("projection-retry") { Partition = partition, Instance = writer.Projection.Name }, async (job, _) =>
        {
            if (await job.Progress.IdleUntilAsync(retries.WaitAsync(spot, poison, resumed)).ConfigureAwait(false))
                Unpark(partition);
        }, _ending.Token);
    }
}
