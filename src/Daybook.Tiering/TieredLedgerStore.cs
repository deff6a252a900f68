using System.Runtime.CompilerServices;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Diagnostics;
using Daybook.Files;
using Daybook.Jobs;
using Daybook.Ledgers;
using Daybook.Tiering.Copies;
using Daybook.Tiering.Offloading;
using Daybook.Tiering.Reading;

namespace Daybook.Tiering;

/// <summary>
/// A ledger store that moves closed ledgers (older parts of the event log) to cheaper storage, and reads them back through memory and disk
/// caches.
/// </summary>
/// <remarks>
/// <para>Writes, recoveries and reads of other ledgers go directly to the primary store, so tiering cannot delay or fail an
/// acknowledgement.</para>
/// <para>The coordinator's records state where a ledger is. The caller keeps the ledger store and the coordinator, and disposes of them
/// after this one.</para>
/// </remarks>
public sealed class TieredLedgerStore : ILedgerStore, IPurgingStore, IHasJobs, IHasCache, INodeDependency, IAsyncDisposable
{
    private readonly ILedgerStore _ledgers;
    private readonly LedgerCopies _copies;
    private readonly LedgerPages _pages;
    private readonly RootOwnership _ownership;
    private readonly RootOwnership _unpaced;
    private readonly DiskSweeper? _sweeper;
    private readonly JobSupervisor _jobs;

    /// <summary>
    /// Wraps an event log store so that the older parts of the log move to cheaper storage, such as S3, and remain readable.
    /// </summary>
    /// <param name="ledgers">The primary store, where ledgers are written.</param>
    /// <param name="coordinator">The book's coordinator, which records the offloaded ledgers.</param>
    /// <param name="options">The under-store and cache settings.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: an option is out of its range;
    /// the message names it.</exception>
    public TieredLedgerStore(ILedgerStore ledgers, ICoordinator coordinator, TieringOptions options)
    {
        ArgumentNullException.ThrowIfNull(ledgers);
        ArgumentNullException.ThrowIfNull(coordinator);
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        options = options with { Logger = SafeLogger.Of(options.Logger) };
        (_ledgers, _jobs) = (ledgers, new(options.Scheduler, options.Time, options.Logger));
        _copies = new LedgerCopies(coordinator);
        var disk = options.DiskFolder is null ? null : new DiskTier(
            options.UnderStore, options.Files ?? new PhysicalFileSystem(), options.DiskFolder, options.DiskObjects, options.Scheduler,
            options.Time, options.Logger);
        _pages = new LedgerPages(_copies, options.UnderStore, disk, options.Peers, options.MemoryPages, options.Scheduler);
        _sweeper = disk is null ? null : new DiskSweeper(disk, _copies);
        _sweeper?.Start(_jobs);
        options.Peers?.Serve(_pages.ServeAsync);
        var paced = new PacedUnderStore(options.UnderStore);
        _ownership = new RootOwnership(_copies.Records, paced, options.Scheduler);
        _unpaced = new RootOwnership(_copies.Records, options.UnderStore, options.Scheduler);
        var holds = new LedgerHolds(paced, options.Scheduler, options.Time);
        var collector = new ObjectCollector(paced, _copies, _ownership, holds);
        Offload = new LedgerOffload(ledgers, _copies, _ownership, collector, paced, options);
        Offloader = new Offloader(_copies, Offload, collector, new SharedRoots(_copies, _ownership, holds, options), _jobs, options);
    }

    /// <inheritdoc/>
    public int MaxEntryBytes => _ledgers.MaxEntryBytes;

    /// <inheritdoc/>
    public bool OrdersAcrossLedgers => _ledgers.OrdersAcrossLedgers;

    /// <inheritdoc/>
    public bool ListsLocally => _ledgers.ListsLocally;

    /// <inheritdoc/>
    public long? FreeBytes => _ledgers.FreeBytes;

    /// <summary>The number of bytes of memory that currently cache older events read back from cheaper storage, such as S3.</summary>
    public long MemoryBytes => _pages.MemoryBytes;

    long IHasCache.MostMemoryBytes => _pages.MostBytes;

    internal LedgerOffload Offload { get; }

    internal Offloader Offloader { get; }

    JobSupervisor IHasJobs.Jobs => _jobs;

    string INodeDependency.Name => "under-store";

    /// <inheritdoc/>
    public async ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata = default,
        CancellationToken cancellationToken = default)
    {
        var writer = await _ledgers.CreateAsync(metadata, cancellationToken).ConfigureAwait(false);
        Offloader.NoteCreated(metadata.Span);
        return writer;
    }

    /// <inheritdoc/>
    public ValueTask<ILedgerWriter> CreateAtAsync(
        LedgerId ledger, ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default) =>
        _ledgers.CreateAtAsync(ledger, metadata, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        OpenAsync(ledger, _ledgers.OpenAsync, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        OpenAsync(ledger, _ledgers.RecoverAsync, cancellationToken);

    /// <inheritdoc/>
    /// <remarks>The offloaded objects are deleted later, so an unavailable under-store does not block the call.</remarks>
    public async ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        await _ledgers.DeleteAsync(ledger, cancellationToken).ConfigureAwait(false);
        if (await _copies.MarkDeletedAsync(ledger, cancellationToken).ConfigureAwait(false) is not { } copy)
            return;
        _pages.Forget(ledger, copy);
        Offloader.Collect();
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<LedgerId> ListAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var listed = new HashSet<LedgerId>(); // copies first: a ledger that leaves its store meanwhile has one
        await foreach (var ledger in _copies.ListAsync(CopyState.Complete, cancellationToken).ConfigureAwait(false))
        {
            if (listed.Add(ledger))
                yield return ledger;
        }
        await foreach (var ledger in _ledgers.ListAsync(cancellationToken).ConfigureAwait(false))
        {
            if (listed.Add(ledger))
                yield return ledger;
        }
    }

    /// <summary>
    /// Copies the finished parts of the event log (closed ledgers) to cheaper storage now, without waiting for the background job.
    /// </summary>
    /// <remarks>
    /// It covers the journals that this process writes, and also deletes ledgers from the primary store once their offload delay has
    /// passed.
    /// </remarks>
    /// <exception cref="DaybookException">The under-store or the ledger store failed. What was not moved stays where it is.</exception>
    public ValueTask OffloadAsync(CancellationToken cancellationToken = default) => Offloader.WorkAsync(rests: false, cancellationToken);

    /// <summary>Makes a book that has replaced its original the owner of the original's objects, and deletes those that it no longer
    /// needs.</summary>
    /// <returns>False if there was nothing to adopt.</returns>
    internal async ValueTask<bool> AdoptAsync(CancellationToken cancellationToken)
    {
        var hasAdopted = await _ownership.AdoptAsync(cancellationToken).ConfigureAwait(false);
        await OffloadAsync(cancellationToken).ConfigureAwait(false);
        return hasAdopted;
    }

    /// <summary>Stops moving ledgers to the cheaper storage. The wrapped ledger store and coordination store stay open.</summary>
    public ValueTask DisposeAsync() => _jobs.DisposeAsync();

    async Task INodeDependency.CheckAsync(ICoordinator records, CancellationToken cancellationToken)
    {
        if (await _copies.Records.ReadRootAsync(cancellationToken).ConfigureAwait(false) is { Root: var root })
            await _unpaced.ExpectAsync(root, cancellationToken).ConfigureAwait(false);
    }

    async ValueTask IPurgingStore.PurgeAsync(CancellationToken cancellationToken)
    {
        if (_ledgers is IPurgingStore first)
            await first.PurgeAsync(cancellationToken).ConfigureAwait(false);
        await Offloader.CollectNowAsync(cancellationToken).ConfigureAwait(false);
        if (_sweeper is not null)
            await _sweeper.SweepAsync(cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<ILedgerReader> OpenAsync(
        LedgerId ledger, Func<LedgerId, CancellationToken, ValueTask<ILedgerReader>> open, CancellationToken cancellationToken)
    {
        try
        {
            return new TieredLedgerReader(await open(ledger, cancellationToken).ConfigureAwait(false),
                token => OpenCopyAsync(ledger, token));
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NoSuchLedger)
        {
            return await OpenCopyAsync(ledger, cancellationToken).ConfigureAwait(false) ?? throw LedgerErrors.NoSuchLedger(ledger);
        }
    }

    private async ValueTask<ILedgerReader?> OpenCopyAsync(LedgerId ledger, CancellationToken cancellationToken) =>
        await _copies.FindAsync(ledger, cancellationToken).ConfigureAwait(false) is { } copy ? new CopiedLedgerReader(ledger, copy, _pages)
            : null;
}
