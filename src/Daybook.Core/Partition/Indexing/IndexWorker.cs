using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Diagnostics;
using Daybook.Jobs;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Partition;

/// <summary>Keeps the command index of one ownership up to date in the background, and tells the machine what it covers.</summary>
internal sealed partial class IndexWorker : IDisposable
{
    /// <summary>A partition whose last command is older is idle, and its new owner loads filters only on demand.</summary>
    public static readonly TimeSpan IdleAfter = TimeSpan.FromHours(1);

    private readonly Lock _publishing = new();
    private readonly CancellationTokenSource _ended = new();
    private readonly PartitionId _partition;
    private readonly Journal _journal;
    private readonly PartitionServices _services;
    private readonly RetentionClock _clock;
    private readonly CommandIndexer _indexer;
    private readonly Job _appending;
    private readonly Job _compacting;
    private readonly ConditionLog _fails;
    private PartitionOwner _owner = null!;
    private CommandRuns _published = CommandRuns.None;

    /// <summary>The last command before the takeover, until it was read to decide about the filters.</summary>
    private Location? _lastCommand;

    public IndexWorker(PartitionId partition, Journal journal, PartitionServices services)
    {
        (_partition, _journal, _services, _fails) = (partition, journal, services, new ConditionLog(services.Time));
        Runs = new OpenRuns(journal.Reader, services.Filters, services.CommonFilters, services.IdLookups, services.Time);
        _clock = new RetentionClock(services.Time, services.Limits.CommandRetention, journal.Manifest.Commands?.Uptime ?? 0);
        _indexer = new CommandIndexer(journal, Runs, _clock, services.Scheduler, Log)
        {
            Appended = new AppendedCommands(journal.RecoveredNext, services.Limits.BusyRate, services.Time),
        };
        var jobs = new IndexJobs(services.Jobs, partition, FailedAsync, _ended.Token);
        (_appending, _compacting) = (jobs.Start("command-index", AppendAsync), jobs.Start("command-index-merge", CompactAsync));
    }

    public OpenRuns Runs { get; }

    public AppendedCommands Appended => _indexer.Appended;

    public bool IsRunning => _appending.IsBusy || _compacting.IsBusy;

    /// <summary>Makes the index and the window of a replayed state cover every remembered command between them.</summary>
    public async ValueTask PrepareAsync(PartitionState state, CancellationToken cancellationToken)
    {
        try
        {
            await _indexer.CloseGapAsync(state.Commands, cancellationToken).ConfigureAwait(false);
            if (_services.Replayed is { } replayed)
                await replayed(_partition, _indexer, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (Runs.Current.Index is null && e.Code is ErrorCode.Corrupted or ErrorCode.NoSuchLedger)
        {
            Log(e); // a damaged journal that opened without an index still opens
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Unavailable or ErrorCode.NoSuchObject)
        {
            throw PartitionErrors.NotIndexed(_partition, e);
        }
        state.Runs = _published = Runs.Current;
        state.Commands.Hold(_indexer.FirstUnindexed(state.Commands));
        _lastCommand = state.Commands.Count > 0 ? state.Commands.LocationOf(state.Commands.Added - 1) : null;
    }

    public void Start(PartitionOwner owner)
    {
        (_owner, Runs.FiltersWanted) = (owner, _compacting.Wake);
        Tick();
    }

    /// <summary>Starts to index if the window is full.</summary>
    public void EndTurn(CommandWindow window, JournalOffset next)
    {
        _clock.Observe(next);
        if (window.Held >= window.Capacity)
            _appending.Wake();
    }

    /// <summary>Called at intervals: runs expire, and other partitions may need a share of the memory.</summary>
    public void Tick()
    {
        Appended.Tick();
        if (Runs.Current.Index is not { } index || (index.Runs.Count == 0 && _indexer.IsComplete))
            return;
        if (_services.Filters.IsExceeded)
        {
            Runs.Refresh();
            Publish();
        }
        _compacting.Wake();
    }

    /// <summary>Indexes the commands that keep the window above its capacity.</summary>
    /// <returns>False if there were none.</returns>
    public async ValueTask<bool> CatchUpAsync(CancellationToken cancellationToken)
    {
        var request = new UnindexedRequest();
        _owner.Post(request);
        if (await request.AnswerAsync(cancellationToken).ConfigureAwait(false) is not { } due)
            return false;
        await _indexer.CoverAsync(due.Oldest, due.Last, isTakeover: false, cancellationToken).ConfigureAwait(false);
        Publish(due.Before);
        return true;
    }

    /// <inheritdoc cref="CommandIndexer.TruncateAsync"/>
    public async ValueTask<T> TruncateAsync<T>(JournalOffset start, Func<ValueTask<T>> cut, CancellationToken cancellationToken)
    {
        var result = await _indexer.TruncateAsync(start, cut, cancellationToken).ConfigureAwait(false);
        Tick();
        return result;
    }

    /// <inheritdoc cref="CommandIndexer.EditOutcomesAsync"/>
    public async ValueTask EditOutcomesAsync(IRecordEditor editor, CancellationToken cancellationToken)
    {
        await _indexer.EditOutcomesAsync(editor, cancellationToken).ConfigureAwait(false);
        Publish();
    }

    /// <summary>Starts to rebuild a damaged run from the journal.</summary>
    public void Rebuild(LedgerId damaged)
    {
        foreach (var open in Runs.Current.All.Where(open => open.Run.Layout.Ledger == damaged))
            open.Reader.MarkDamaged();
        _compacting.Wake();
    }

    /// <summary>Completes when no background work is left, or what was cancelled has ended.</summary>
    public async Task IdleAsync()
    {
        await _appending.IdleAsync().ConfigureAwait(false);
        await _compacting.IdleAsync().ConfigureAwait(false);
    }

    /// <summary>Cancels the background work. The source has no timer, and work that is ending still looks at it.</summary>
    public void Dispose()
    {
        _ended.Cancel();
        Runs.Dispose();
    }

    private async ValueTask<bool> AppendAsync(CancellationToken token)
    {
        if (!await CatchUpAsync(token).ConfigureAwait(false))
            return false;
        await _indexer.MergeNewestAsync(token).ConfigureAwait(false);
        Publish();
        _compacting.Wake();
        return false;
    }

    private async ValueTask<bool> CompactAsync(CancellationToken token)
    {
        if (_lastCommand is { } last)
        {
            _lastCommand = null;
            if (Runs.Unordered.Any() && await IsRecentAsync(last, token).ConfigureAwait(false))
                Runs.WantFilters();
        }
        var loader = _services.FilterLoader;
        var hasWorked = await loader.LoadAsync(Runs.NextFilterBytes, Runs.LoadFilterAsync, token).ConfigureAwait(false)
            || await _indexer.CompactAsync(token).ConfigureAwait(false);
        Publish();
        return hasWorked;
    }

    private async ValueTask<bool> IsRecentAsync(Location command, CancellationToken token)
    {
        try
        {
            var recorded = await new RecordReader(_journal.Reader).ReadStampAsync(command, token).ConfigureAwait(false);
            return _services.Time.GetUtcNow() - recorded < IdleAfter;
        }
        catch (DaybookException)
        {
            return false; // it may have been truncated, and filters are loaded on demand anyway
        }
    }

    /// <summary>Under a lock, so that the machine never gets older runs after newer ones.</summary>
    private void Publish(long indexed = 0)
    {
        lock (_publishing)
        {
            var runs = Runs.Current;
            if (runs != _published || indexed > 0)
                _owner.Post(new IndexChanged(_published = runs, indexed));
        }
    }

    private ValueTask FailedAsync(Exception failure)
    {
        if (failure is DaybookException { Code: ErrorCode.VersionMismatch } overtaken)
            _owner.Stop(overtaken); // there is a later owner (invariant J2)
        else
            Log(failure);
        return default;
    }

    private void Log(Exception failure)
    {
        if (_fails.Observe(out _))
            LogFailed(_services.Logging.CreateLogger(LogCategories.Partitions), _partition, failure);
    }

    [LoggerMessage(1350, LogLevel.Warning, "The command index of partition {Partition} could not be written or read")]
    private static partial void LogFailed(ILogger logger, PartitionId partition, Exception failure);
}
