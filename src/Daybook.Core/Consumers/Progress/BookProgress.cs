using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Diagnostics;
using Daybook.Jobs;
using Daybook.Projections;
using Microsoft.Extensions.Logging;

namespace Daybook.Reactions;

/// <summary>The progress of the reactions and outlets that run in this process, on its way into the book.</summary>
internal sealed partial class BookProgress(Opening<StoredBook> storage, JobSupervisor jobs, ILogger logger) : IAsyncDisposable
{
    /// <summary>How long an owner that leaves waits for its last writes.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(1);

    /// <summary>How long a book that is being opened waits for a sink that does not answer.</summary>
    private static readonly TimeSpan s_sinkPatience = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly Dictionary<PartitionId, Dictionary<string, ProgressRecorder>> _recorders = [];
    private readonly CancellationTokenSource _closing = new();
    private readonly ConditionLog _failures = new(jobs.Time);
    private volatile bool _isHostStopping;

    /// <summary>It is open whenever a partition is owned.</summary>
    public StoredBook Storage => storage.Value!;

    /// <summary>The upgrade step that replaces a tentative start with the sink's checkpoint, and returns what the book then has.</summary>
    public required Func<string, PartitionId, ProgressState, CancellationToken, ValueTask<ProgressState>> Import { get; init; }

    /// <summary>Finds the feature that gets its consumers past a truncation, if there is one.</summary>
    public required Func<ICutRecovery?> Recovery { get; init; }

    /// <summary>Returns what the present model must not do after a rollback.</summary>
    public Func<NameHolds> Holds { get; init; } = static () => new();

    /// <summary>Whether they may run at all.</summary>
    public SideEffectSwitch Switch { get; } = new(storage, jobs, logger);

    /// <summary>Which of them, and which projections, an operator has paused.</summary>
    public ConsumerPauses Pauses => LazyInitializer.EnsureInitialized(ref field, () => new(storage, jobs, logger, _closing.Token));

    public ProgressSchedule Schedule => LazyInitializer.EnsureInitialized(ref field, () => new(jobs, LogFailure, _closing.Token));

    public SuspectGate Suspects { get; } = new(jobs.Scheduler, jobs.Time);

    public DateTimeOffset Now => jobs.Time.GetUtcNow();

    /// <summary>Whether the host is stopping the services that were registered before the book, and closes the book next.</summary>
    public bool IsHostStopping => _isHostStopping;

    public void Start(bool hasSideEffects) => Switch.Watch(warns: hasSideEffects, _closing.Token);

    public void NoteHostStopping() => _isHostStopping = true;

    /// <summary>Waits until the storage is open.</summary>
    public async ValueTask<ICoordinator> CoordinatorAsync(CancellationToken cancellationToken) =>
        (await storage.OpenedAsync(cancellationToken).ConfigureAwait(false)).Coordinator;

    public ProgressRecorder Of(string reaction, PartitionId partition)
    {
        lock (_lock)
        {
            if (!_recorders.TryGetValue(partition, out var recorders))
                _recorders[partition] = recorders = [];
            if (!recorders.TryGetValue(reaction, out var recorder))
                recorders[reaction] = recorder = new ProgressRecorder(reaction, partition, this);
            return recorder;
        }
    }

    /// <summary>Records where new reactions start, before the owner of a partition accepts a command and whether or not their sink is
    /// open.</summary>
    public Task ArriveAsync(IReadOnlyDictionary<string, ReactionStart> reactions, PartitionId partition, Epoch epoch,
        JournalOffset takenOverAt, CancellationToken cancellationToken) => Task.WhenAll(reactions.Select(async reaction =>
    {
        try
        {
            await Of(reaction.Key, partition).ClaimAsync(epoch, takenOverAt, reaction.Value, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Corrupted or ErrorCode.NewerFormat or ErrorCode.StaleEpoch)
        {
            // The reaction reports it when it starts. Commands must not fail because of it.
        }
    }));

    /// <summary>Waits for the start of a reaction, unless its sink takes too long.</summary>
    public async Task WaitForSinkAsync(Task started) =>
        await started.WaitAsync(s_sinkPatience, jobs.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Writes the progress on a partition before its lease is released, so that the next owner repeats nothing. Never
    /// throws.</summary>
    public Task LeaveAsync(PartitionId partition) => FlushBrieflyAsync(Recorders(partition));

    /// <summary>Writes all progress so far.</summary>
    public Task FlushAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(Recorders(null).Select(recorder => recorder.FlushAsync(cancellationToken)));

    /// <summary>Makes a request to the coordinator. A failure is logged, unless the token was cancelled.</summary>
    public async Task TryAsync(Func<Task> request, CancellationToken cancellationToken)
    {
        try
        {
            await request().ConfigureAwait(false);
            _failures.End(out _);
        }
        catch (Exception e) // a coordinator may throw anything
        {
            if (!cancellationToken.IsCancellationRequested)
                LogFailure(e);
        }
    }

    /// <summary>Logs at most once a minute, however many consumers and partitions fail.</summary>
    public void LogFailure(Exception failure)
    {
        if (_failures.Observe(out _))
            LogNotRecorded(logger, failure.Message);
    }

    /// <summary>Waits for the last writes of an owner that leaves, unless they take too long. Never throws.</summary>
    public async Task BrieflyAsync(Task writing) =>
        await writing.WaitAsync(s_patience, jobs.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Call it when the reactions have stopped, and the storage is still open.</summary>
    public async ValueTask DisposeAsync()
    {
        await FlushBrieflyAsync(Recorders(null)).ConfigureAwait(false);
        await jobs.Scheduler.CancelAsync(_closing).ConfigureAwait(false);
    }

    private Task FlushBrieflyAsync(List<ProgressRecorder> recorders) =>
        BrieflyAsync(Task.WhenAll(recorders.Select(recorder => TryAsync(() => recorder.FlushAsync(_closing.Token), _closing.Token))));

    /// <summary>Those of one partition, or of all.</summary>
    private List<ProgressRecorder> Recorders(PartitionId? partition)
    {
        lock (_lock)
        {
            return partition is { } one
                ? [.. _recorders.GetValueOrDefault(one)?.Values.AsEnumerable() ?? []]
                : [.. _recorders.Values.SelectMany(recorders => recorders.Values)];
        }
    }

    [LoggerMessage(1303, LogLevel.Warning, "The progress of reactions could not be recorded in the book: {Reason}")]
    private static partial void LogNotRecorded(ILogger logger, string reason);
}
