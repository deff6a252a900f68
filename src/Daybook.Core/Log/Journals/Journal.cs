using Daybook.Coordination;
using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>
/// An endless log as its owner has it: a chain of ledgers with one open for writing. Created by <see cref="JournalTakeover"/>. After any
/// failed append or lost compare-and-set it is dead and the owner takes over anew.
/// </summary>
internal sealed class Journal(
    ILedgerStore ledgers, ManifestRecord record, JournalIdentity identity, JournalReader reader, long version, ILedgerWriter writer,
    JournalOffset next,
    Scheduler scheduler)
    : IAsyncDisposable
{
    private readonly AsyncLock _changing = new(scheduler);
    private readonly AsyncLock _removing = new(scheduler);
    private long _version = version;
    private SideLedgers? _side;

    public Epoch Epoch => Manifest.Epoch;

    public JournalManifest Manifest => Reader.Manifest;

    /// <summary>Reads what was appended, by this owner and those before.</summary>
    public JournalReader Reader { get; } = reader;

    /// <summary>The offset after the last record at takeover.</summary>
    public JournalOffset RecoveredNext { get; } = next;

    /// <summary>The ledger being written.</summary>
    public LedgerId Ledger => writer.Id;

    /// <summary>The greatest number that this writer has appended. A roll stores it, because the next ledger may stay empty.</summary>
    public SequenceNumber LastNumber { get; set; }

    public bool OrdersAcrossLedgers => ledgers.OrdersAcrossLedgers;

    public ICoordinator Coordinator => record.Pages.Coordinator;

    public int MaxEntryBytes => ledgers.MaxEntryBytes;

    /// <summary>Writes and deletes the ledgers beside the chain.</summary>
    public SideLedgers Side => LazyInitializer.EnsureInitialized(ref _side, () => new(this, ledgers, identity, scheduler.NewId));

    /// <summary>Ends the ownership. It is called when the stored manifest turns out to have another version, because there is a later
    /// owner (invariant J2) or a write of unknown outcome has taken effect. The next takeover reads it again.</summary>
    public Action<DaybookException>? Outdated { get; set; }

    /// <summary>Appends a sealed entry. The bytes belong to the ledger until the task completes.</summary>
    public Task<EntryId> AppendAsync(ReadOnlyMemory<byte> entry) => writer.AppendAsync(entry);

    /// <summary>The writer of the present ledger, if it can defer entries.</summary>
    public IDeferringWriter? Deferring => writer as IDeferringWriter;

    /// <summary>Reads all entries whose records lie at or after an offset and before the offset <paramref name="end"/>.</summary>
    public IAsyncEnumerable<JournalEntry> ReadAsync(JournalOffset from, JournalOffset end, CancellationToken cancellationToken) =>
        Reader.ReadAsync(from, end, cancellationToken);

    /// <summary>Continues in a new ledger. Nothing may be in flight; nothing may be appended meanwhile.</summary>
    public async ValueTask RollAsync(JournalOffset next, CancellationToken cancellationToken)
    {
        var origin = identity.Link(Epoch, next, writer.Id);
        var successor = await ledgers.CreateAsync(origin.ToBytes(), cancellationToken).ConfigureAwait(false);
        try
        {
            var link = new JournalLedger(successor.Id, next);
            await ChangeAsync(
                (r, _) => new(r with { Recent = [.. r.Recent, link], Ceiling = SequenceCeiling.Covering(r.Ceiling, LastNumber) }),
                cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.VersionMismatch)
        {
            await ledgers.DeleteAsync(successor.Id, CancellationToken.None).ConfigureAwait(false);
            throw;
        }
        var old = Interlocked.Exchange(ref writer, successor);
        await old.CloseAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Writes a recovery point, which replaces the one before.</summary>
    /// <param name="fill">Writes and closes its ledger.</param>
    /// <param name="cancellationToken">Stops it before the ledger is filled.</param>
    public ValueTask TakeRecoveryPointAsync(Func<ILedgerWriter, ValueTask<RecoveryPoint>> fill, CancellationToken cancellationToken)
    {
        RecoveryPoint point = null!;
        return Side.ReplaceAsync(
            Side.Origin(LedgerPurpose.RecoveryPoint), async writer => point = await fill(writer).ConfigureAwait(false),
            (r, _) => r with { RecoveryPoint = point },
            cancellationToken);
    }

    /// <summary>Names the timers that an earlier release left to the sink.</summary>
    /// <param name="timers">The timers.</param>
    /// <param name="asOf">They lack those that ended before this offset, so the book cannot be restored to an earlier one.</param>
    public ValueTask AdoptAsync(CarriedTimers timers, JournalOffset asOf) =>
        Side.CommitAsync(timers.Ledger, (r, _) => new(r with { Timers = timers, States = asOf > r.States ? asOf : r.States }));

    /// <summary>Moves the records of a closed link to a new ledger. The old one is deleted as in a truncation: after the manifest has
    /// changed.</summary>
    /// <param name="link">The link.</param>
    /// <param name="fill">Writes and closes the new ledger.</param>
    /// <param name="cancellationToken">Stops it before the ledger is filled.</param>
    public async ValueTask RewriteAsync(JournalLedger link, Func<ILedgerWriter, ValueTask> fill, CancellationToken cancellationToken)
    {
        var origin = Side.Origin(LedgerPurpose.Rewritten) with { First = link.First, Rewrites = link.Id };
        var rewritten = await Side.WriteAsync(origin, fill, cancellationToken).ConfigureAwait(false);
        using var turn = await _removing.EnterAsync(CancellationToken.None).ConfigureAwait(false);
        try
        {
            await DeleteTruncatedAsync().ConfigureAwait(false);
            await Side.CommitAsync(rewritten, (r, edit) => edit.RewriteAsync(r, link, rewritten)).ConfigureAwait(false);
            await DeleteTruncatedAsync().ConfigureAwait(false);
        }
        finally
        {
            Side.Release(rewritten);
        }
    }

    /// <summary>Deletes the ledgers that were replaced, and whose deletion has failed or was interrupted.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.VersionMismatch"/>: there is a later owner.</exception>
    public async ValueTask DeleteReplacedAsync(CancellationToken cancellationToken)
    {
        using var turn = await _removing.EnterAsync(cancellationToken).ConfigureAwait(false);
        await DeleteTruncatedAsync().ConfigureAwait(false);
        await Side.DeleteAbandonedAsync().ConfigureAwait(false);
    }

    /// <summary>Writes the runs of the command index.</summary>
    public CommandRunStore NewRunStore() => new(Side.Origin(LedgerPurpose.Commands), Side.WriteAsync, scheduler);

    /// <summary>Reads from the stores, so that no cache hides damage.</summary>
    public DerivedCheck NewCheck() => new(new StoredBook(ledgers, Coordinator)) { EntryRead = Reader.EntryRead };

    /// <summary>Raises <see cref="JournalManifest.Level"/>.</summary>
    public ValueTask RaiseAsync(Version level, CancellationToken cancellationToken) =>
        ChangeAsync((r, _) => new(r with { Level = level }), cancellationToken);

    /// <summary>Replaces <see cref="JournalManifest.Unchecked"/>.</summary>
    public ValueTask SetUncheckedAsync(IReadOnlyDictionary<string, JournalOffset> bounds, CancellationToken cancellationToken) =>
        ChangeAsync((r, _) => new(r with { Unchecked = bounds.Count == 0 ? null : bounds }), cancellationToken);

    /// <summary>
    /// Truncates the records before an offset: the manifest first, the ledgers after, so a crash between leaves garbage and never a hole
    /// (invariant L21); the manifest names the garbage, and the next owner removes it. Whole ledgers only: the start moves to the first
    /// offset of the ledger that holds <paramref name="before"/>. The caller knows that nothing needs them any more.
    /// </summary>
    /// <param name="before">The offset.</param>
    /// <param name="states">The offset after the snapshots that stand for them.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <param name="timers">What stands for their pending timers; it replaces what the manifest has.</param>
    /// <returns>The first offset that is kept.</returns>
    public async ValueTask<JournalOffset> TruncateAsync(
        JournalOffset before, JournalOffset states, CancellationToken cancellationToken, CarriedTimers? timers = null)
    {
        using var turn = await _removing.EnterAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var kept = await Reader.SearchAsync(before, static (chain, at, token) => chain.LedgerOfAsync(at, token), cancellationToken)
                .ConfigureAwait(false);
            if (Manifest.Start < kept.First)
                await DeleteTruncatedAsync().ConfigureAwait(false);
            while (Manifest.Start < kept.First)
            {
                cancellationToken.ThrowIfCancellationRequested();
                await Side.CommitAsync(timers?.Ledger, async (r, edit) =>
                    await edit.TruncateAsync(r, kept.First, states).ConfigureAwait(false) with { Timers = timers }).ConfigureAwait(false);
                await DeleteTruncatedAsync().ConfigureAwait(false);
            }
            return Manifest.Start;
        }
        finally
        {
            Side.Release(timers?.Ledger);
        }
    }

    /// <summary>Changes the manifest by compare-and-set. A change of side ledgers goes through <see cref="Side"/>.</summary>
    public async ValueTask ChangeAsync(
        Func<JournalManifest, ChainEdit, ValueTask<JournalManifest>> change, CancellationToken cancellationToken)
    {
        using var turn = await _changing.EnterAsync(cancellationToken).ConfigureAwait(false);
        var before = Manifest;
        var changed = Side.WithoutDeleted(await change(before, record.Edit(Epoch, _version, cancellationToken)).ConfigureAwait(false));
        if (before is { Level: not null, HasAllHeads: true } && !changed.HasAllHeads) // it was planned before a damaged run was dropped
            throw new DaybookException(ErrorCode.Unavailable,
                $"The stream index of partition {identity.Partition} must be rebuilt before its journal can be changed; try again.");
        try
        {
            (Reader.Manifest, _version) = await record.WriteAsync(changed, _version, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.VersionMismatch)
        {
            Outdated?.Invoke(e);
            throw;
        }
        await record.SweepAsync(before, Manifest, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits for what is in flight and closes the ledger that is being written: the next owner then need not fence and recover it.
    /// Nothing may be appended afterwards.</summary>
    public ValueTask CloseAsync(CancellationToken cancellationToken) => writer.CloseAsync(cancellationToken);

    public ValueTask DisposeAsync() => writer.DisposeAsync();

    private async ValueTask DeleteTruncatedAsync()
    {
        foreach (var gone in Manifest.Truncated ?? [])
        {
            Reader.Forget(gone);
            await ledgers.DeleteAsync(gone, CancellationToken.None).ConfigureAwait(false);
        }
    }
}
