using Daybook.Embedded.Files;
using Daybook.Embedded.Store.Log;
using Daybook.Embedded.Store.Reading;
using Daybook.Embedded.Store.Space;
using Daybook.Files;
using Daybook.Jobs;
using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Embedded.Store;

/// <summary>Stores ledgers (append-only logs) in a local folder, for one process at a time.</summary>
/// <remarks>
/// <para>All ledgers share one log, and concurrent appends share one disk flush (see docs/internals/ledger-format.md).</para>
/// <para>The store stops after a failed write or flush. Operations in flight fail with <see cref="InDoubtException"/>, and later changes
/// with <see cref="ErrorCode.StoreFailed"/>. Reopen the folder to find out what was stored. Acknowledged entries stay readable.</para>
/// </remarks>
public sealed class EmbeddedLedgerStore : ILedgerStore, IPurgingStore, IHasJobs, IAsyncDisposable
{
    /// <summary>1: as first released. 2: ledgers carry metadata, a clean end leaves the file CLEAN.</summary>
    internal const int FormatVersion = 2;

    private readonly DataFolder _folder;
    private readonly SegmentTable _segments;
    private readonly LogQueue _queue = new();
    private readonly LogWriter _writer;
    private readonly LedgerLog _log;
    private readonly LogRunner _runner;
    private readonly SpaceReclaimer _space;
    private readonly JobSupervisor _jobs;
    private readonly Scheduler _scheduler;
    private readonly Promise<bool>? _ended;
    private bool _disposed;

    private EmbeddedLedgerStore(DataFolder folder, EmbeddedLedgerStoreOptions options, bool startThread)
    {
        _folder = folder;
        (_scheduler, _jobs) = (options.Scheduler, new(options.Scheduler, options.Time, options.Logger));
        MaxEntryBytes = options.MaxEntryBytes;
        var recovery = new StoreRecovery(folder, options);
        var recovered = recovery.Run();
        _segments = recovered.Segments;
        _log = new LedgerLog(_queue, recovered.Ledgers.Values, recovered.Catalogue.LastLedger, options.MaxEntryBytes, _scheduler);
        var supply = new SegmentSupply(recovery.Files, options.SegmentBytes, startThread ? _scheduler : null);
        _writer = new LogWriter(recovery.Files, recovered.Segments, recovered.Catalogue, supply, options.SegmentBytes, recovered.Active);
        _space = new SpaceReclaimer(recovery.Files, recovered.Segments, _log, _writer, options.CompactBelow, _jobs);
        _runner = new LogRunner(_queue, _writer, failure => _log.Fail(StoreErrors.Stopped(failure)));
        if (!startThread)
            return;
        _writer.SpaceChanged = _space.Start().Wake;
        _ended = new Promise<bool>(_scheduler);
#pragma warning disable RS0030 // the log waits for the device almost all the time
        new Thread(RunLog) { IsBackground = true, Name = "daybook-log" }.Start();
#pragma warning restore RS0030
    }

    /// <inheritdoc/>
    public int MaxEntryBytes { get; }

    /// <inheritdoc/>
    public bool OrdersAcrossLedgers => true;

    /// <inheritdoc/>
    public bool ListsLocally => true;

    /// <inheritdoc/>
    public long? FreeBytes => _folder.Files.FreeBytes(_folder.Path);

    /// <summary>
    /// The last error from reclaiming the disk space of deleted ledgers, or null if there is none. It is meant for health checks: such an
    /// error wastes space but loses no data.
    /// </summary>
    public Exception? SpaceFailure => _space.LastFailure;

    JobSupervisor IHasJobs.Jobs => _jobs;

    /// <summary>Opens the store in a folder, which is created if missing, and recovers existing data.</summary>
    /// <param name="folder">A folder that only this store uses.</param>
    /// <param name="options">Null for the defaults.</param>
    /// <param name="files">The file system, or null for the local one.</param>
    /// <param name="cancellationToken">Observed only before the start.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.AlreadyInUse"/>, <see cref="ErrorCode.NewerFormat"/>,
    /// <see cref="ErrorCode.Corrupted"/>, <see cref="ErrorCode.StoreFailed"/> when the disk is full, or
    /// <see cref="ErrorCode.InvalidArgument"/> for an option out of range or a folder that cannot be written.
    /// Nothing that was acknowledged is lost by any of them.</exception>
    public static Task<EmbeddedLedgerStore> OpenAsync(
        string folder, EmbeddedLedgerStoreOptions? options = null, IFileSystem? files = null, CancellationToken cancellationToken = default)
    {
        files ??= new Daybook.Files.PhysicalFileSystem();
        var path = DataFolder.Absolute(files, folder);
        options ??= new EmbeddedLedgerStoreOptions();
        return options.Scheduler.RunAsync(() => Open(path, options, files), cancellationToken);
    }

    /// <summary>Opens the store; without its thread where a test drives the log itself, by <see cref="Pump"/>.</summary>
    internal static EmbeddedLedgerStore Open(string folder, EmbeddedLedgerStoreOptions options, IFileSystem files, bool startThread = true)
    {
        options.Validate();
        return DataFolder.Open(files, folder, "ledgers", FormatVersion).Load("ledger store", opened =>
            options.MustExist && opened.Id is null ? throw AwaitedFolder.Gone(folder)
                : new EmbeddedLedgerStore(opened, options, startThread));
    }

    /// <inheritdoc/>
    public async ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata = default,
        CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        LedgerErrors.CheckMetadata(metadata);
        return new EmbeddedLedgerWriter(_log, await _log.CreateAsync(metadata.ToArray()));
    }

    /// <inheritdoc/>
    public async ValueTask<ILedgerWriter> CreateAtAsync(
        LedgerId ledger, ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        LedgerErrors.CheckMetadata(metadata);
        return new EmbeddedLedgerWriter(_log, await _log.CreateAsync(metadata.ToArray(), ledger));
    }

    /// <inheritdoc/>
    public ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return ValueTask.FromResult<ILedgerReader>(new EmbeddedLedgerReader(_log.Find(ledger), _scheduler));
    }

    /// <inheritdoc/>
    public async ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var found = _log.Find(ledger);
        await _log.Recover(found).WaitAsync(cancellationToken);
        return new EmbeddedLedgerReader(found, _scheduler);
    }

    /// <inheritdoc/>
    public async ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        await _log.Delete(ledger).WaitAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken = default) => 
        _log.All.Where(ledger => !ledger.IsDeleted).Select(ledger => ledger.Id).ToAsyncEnumerable();

    async ValueTask IPurgingStore.PurgeAsync(CancellationToken cancellationToken)
    {
        await _log.SealSegment().WaitAsync(cancellationToken);
        await _space.PurgeAsync(cancellationToken);
    }

    /// <summary>Finishes pending writes, then closes the store's files and unlocks its folder.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_disposed)
            return;
        _disposed = true;
        _queue.End(StoreErrors.Disposed());
        if (_ended is not null)
            await _ended.Task;
        else
            _runner.Run();
        await _space.EndAsync();
        LeaveMark();
        _log.Fail(StoreErrors.Disposed());
        _writer.Dispose();
        foreach (var segment in _segments.Snapshot())
            segment.Release();
        _queue.Dispose();
        _folder.Dispose();
    }

    private void RunLog()
    {
        _runner.Run();
        _ended!.TrySetResult(true);
    }

    /// <summary>A clean end records how far the log goes. Without the file the next opening takes it for a crash,
    /// which costs no data. Format 1 has no such file, and its release would not remove it.</summary>
    private void LeaveMark()
    {
        if (_runner.EndedAt is not { } end || _folder.IsOutdated)
            return;
        try
        {
            CleanEnd.Write(_folder, end);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return;
        }
    }

    /// <summary>Writes what is queued, for a store that was opened without its thread.</summary>
    internal void Pump() => _runner.RunOnce(wait: false);

    /// <summary>Gives back the space of one segment, for a store that was opened without its thread.</summary>
    internal bool ReclaimSpace() => _space.RunOnce();
}
