using Daybook.Core.Log;
using Daybook.Jobs;
using Daybook.Ledgers;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Partition;

/// <summary>
/// Takes recovery points of a running partition: a ledger of its own is written slice by slice between the owner's turns, closed, and only
/// then named in the journal's record, once everything it shows is durable. A recovery point that fails costs nothing but its ledger; one
/// that loses the compare-and-set has shown that there is a later owner (invariant J2).
/// </summary>
/// <param name="journal">The owner's journal.</param>
/// <param name="limits">When a recovery point is due.</param>
/// <param name="post">Gives the owner work.</param>
/// <param name="stop">Stops the owner.</param>
/// <param name="jobs">The book's supervisor.</param>
/// <param name="logger">Receives failures.</param>
/// <param name="ended">The end of the ownership.</param>
internal sealed partial class RecoveryPointWriter(
    Journal journal, PartitionLimits limits, Action<PartitionInput> post, Action<DaybookException> stop, JobSupervisor jobs, ILogger logger,
    CancellationToken ended)
{
    /// <summary>A book that is closed leaves fewer records than this to the next replay.</summary>
    public const int FewAtClose = 500;

    private const int EntriesInFlight = 16;

    /// <summary>About so many commands of a recovery point are as large as one record.</summary>
    private const int CommandsPerRecord = 4;

    /// <summary>Fewer records than this are replayed faster than a recovery point is written and read.</summary>
    private const int Few = 100;

    private JournalOffset _last = journal.Manifest.ReplayStart;
    private volatile Promise<bool>? _lastOne;
    private volatile bool _running;
    private volatile bool _isDemanded;
    private bool _hasReplacedHeads;

    public PartitionId Partition { private get; init; }

    /// <inheritdoc cref="HeadWorker.FlushAsync()"/>
    public required Func<ValueTask<JournalOffset>> FlushHeads { private get; init; }

    /// <summary>Whether the owner is stopping. It fails its requests before it cancels its jobs, and logs its own reason.</summary>
    public Func<bool> IsStopping { private get; init; } = () => false;

    private Job Job => field ??= jobs.Start(
        new("recovery-point")
        {
            Partition = Partition, First = NextRun.WhenWoken, Backoff = new(TimeSpan.FromSeconds(20), TimeSpan.FromMinutes(2)),
            StuckAfter = TimeSpan.FromMinutes(2), LogFailure = e => LogFailed(logger, Partition, e),
            LogRecovery = _ => LogTakenAgain(logger, Partition),
        },
        StepAsync, ended);

    private long Every => Math.Min(limits.RecoveryPointEvery, SmallEvery);

    /// <summary>It differs by partition. Points that are all written at once would stall commands, and would fill segments of the
    /// embedded store that have to be compacted soon after.</summary>
    private long SmallEvery => limits.SmallPointEvery * (28L + Partition.Value % 8) / 32;

    /// <summary>Whether a book that is being closed should wait for one. One that is still being written does not count yet.</summary>
    /// <param name="head">The end of the journal.</param>
    /// <param name="commands">How many commands it would have.</param>
    public bool IsDueAtClose(JournalOffset head, int commands) => head.Value - journal.Manifest.ReplayStart.Value is var records
        && (records >= Math.Max(limits.RecoveryPointEvery / 2, limits.LeastRecordsForClosingPoint)
            || (records >= FewAtClose && records >= commands / CommandsPerRecord));

    /// <summary>Has one taken at the end of the next turn, unless few records have come since the last:
    /// the owner is about to leave.</summary>
    /// <returns>Completes when it has been taken, or has failed.</returns>
    public Task TakeLastAsync() => (_lastOne ??= new Promise<bool>(jobs.Scheduler)).Task;

    /// <summary>Has one taken at the end of a turn, however few records have come since the last.</summary>
    public void Demand() => _isDemanded = true;

    /// <summary>Starts a recovery point when enough records have come since the last, or when that still has the heads that are in runs by
    /// now. Called at the end of a turn.</summary>
    public void StartIfDue(JournalOffset next)
    {
        if (_running || _lastOne is { IsSettled: true })
            return;
        var replacesHeads = !_hasReplacedHeads && journal.Manifest is { RecoveryPoint.Heads: null, HeadsEnd.Value: > 0 };
        if (!replacesHeads && !_isDemanded && next.Value - _last.Value < (_lastOne is null ? Every : Few))
        {
            _lastOne?.TrySetResult(false);
            return;
        }
        (_running, _isDemanded) = (true, false);
        (_last, _hasReplacedHeads) = (next, _hasReplacedHeads || replacesHeads);
        Job.RunNow();
    }

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken cancellationToken)
    {
        try
        {
            _running = true;
            await journal.TakeRecoveryPointAsync(WriteAsync, CancellationToken.None).ConfigureAwait(false);
            return NextRun.WhenWoken;
        }
        catch (Exception) when (IsStopping())
        {
            return NextRun.WhenWoken;
        }
        catch (DaybookException e) when (e.Code is ErrorCode.VersionMismatch)
        {
            stop(e);
            throw;
        }
        finally
        {
            _running = false;
            _lastOne?.TrySetResult(true);
        }
    }

    /// <summary>Has the owner fill entries and writes them, until all is taken and what they show is durable.</summary>
    private async ValueTask<RecoveryPoint> WriteAsync(ILedgerWriter writer)
    {
        var slice = await CaptureAsync(null, writer.Id).ConfigureAwait(false);
        using var capture = slice.Capture;
        var writing = new Queue<Task>();
        while (slice.Entry is { } entry)
        {
            writing.Enqueue(AppendAsync(writer, entry));
            if (writing.Count == EntriesInFlight)
                await writing.Dequeue().ConfigureAwait(false);
            slice = await CaptureAsync(capture, writer.Id).ConfigureAwait(false);
        }
        await Task.WhenAll(writing).ConfigureAwait(false);
        return await capture.EndAsync(writer, journal.Epoch, FlushHeads).ConfigureAwait(false);
    }

    private static async Task AppendAsync(ILedgerWriter writer, EntryBuilder entry)
    {
        await writer.AppendAsync(entry.Bytes).ConfigureAwait(false);
        entry.Dispose();
    }

    private ValueTask<CapturedSlice> CaptureAsync(RecoveryPointCapture? capture, LedgerId ledger)
    {
        var request = new CaptureRequest(capture, ledger);
        post(request);
        Job.Progress.Heartbeat();
        return request.Task;
    }

    [LoggerMessage(1003, LogLevel.Warning, "A recovery point of partition {Partition} could not be taken or read")]
    public static partial void LogFailed(ILogger logger, PartitionId partition, Exception failure);

    [LoggerMessage(1023, LogLevel.Information, "Recovery points of partition {Partition} are taken again")]
    private static partial void LogTakenAgain(ILogger logger, PartitionId partition);
}
