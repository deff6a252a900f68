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
    private LooseRuns? _loose;

    public Epoch Epoch => Manifest.Epoch;

    public JournalManifest Manifest => Reader.Manifest;

    /// <summary>Reads what was appended, by this owner and those before.</summary>
    public JournalReader Reader { get; } = reader;

    /// <summary>The offset after the last record at takeover.</summary>
    public JournalOffset RecoveredNext { get; } = next;

    /// <summary>The ledger being written.</summary>
    public LedgerId Ledger => writer.Id;

    public bool OrdersAcrossLedgers => ledgers.OrdersAcrossLedgers;

    public int MaxEntryBytes => ledgers.MaxEntryBytes;

    /// <summary>Null on a store whose unnamed ledgers are found when the book opens.</summary>
    private LooseRuns? Loose => ledgers.ListsLocally ? null
        : LazyInitializer.EnsureInitialized(ref _loose, () => new(edit => ChangeAsync((r, _) => new(edit(r)), CancellationToken.None)));

    /// <summary>Appends a sealed entry. The bytes belong to the ledger until the task completes.</summary>
    public Task<EntryId> AppendAsync(ReadOnlyMemory<byte> entry) => writer.AppendAsync(entry);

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
            await ChangeAsync((r, _) => new(r with { Recent = [.. r.Recent, new JournalLedger(successor.Id, next)] }), cancellationToken)
                .ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.VersionMismatch)
        {
            await ledgers.DeleteAsync(successor.Id, CancellationToken.None).ConfigureAwait(false);
            throw;
        }
        var old = Interlocked.Exchange(ref writer, successor);
        await old.CloseAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Creates a ledger beside the chain, for a recovery point.</summary>
    public ValueTask<ILedgerWriter> CreateSideLedgerAsync(CancellationToken cancellationToken) =>
        ledgers.CreateAsync(identity.Origin(LedgerPurpose.RecoveryPoint, Epoch).ToBytes(), cancellationToken);

    /// <summary>Creates a <see cref="TimerLedger"/>.</summary>
    public ValueTask<ILedgerWriter> CreateTimerLedgerAsync(TimerLedgerSummary summary, CancellationToken cancellationToken) =>
        ledgers.CreateAsync((identity.Origin(LedgerPurpose.Timers, Epoch) with { Timers = summary }).ToBytes(), cancellationToken);

    /// <summary>Names the timers that an earlier release left to the sink.</summary>
    /// <param name="timers">The timers.</param>
    /// <param name="asOf">They lack those that ended before this offset, so the book cannot be restored to an earlier one.</param>
    public ValueTask AdoptAsync(CarriedTimers timers, JournalOffset asOf) =>
        ChangeAsync((r, _) => new(r with { Timers = timers, States = asOf > r.States ? asOf : r.States }), CancellationToken.None);

    /// <summary>Creates a ledger for the records of a closed link of the chain, less their expired events.</summary>
    public ValueTask<ILedgerWriter> CreateRewrittenAsync(JournalLedger link, CancellationToken cancellationToken)
    {
        var origin = identity.Origin(LedgerPurpose.Rewritten, Epoch) with { First = link.First, Rewrites = link.Id };
        return ledgers.CreateAsync(origin.ToBytes(), cancellationToken);
    }

    /// <summary>
    /// Has a rewritten ledger take the place of what a link had so far, which is deleted: the manifest first, the ledger after, as when
    /// truncating. The rewritten one is deleted only when it is certain that no manifest names it; otherwise the next owner does that.
    /// </summary>
    public async ValueTask ReplaceAsync(JournalLedger link, LedgerId rewritten, CancellationToken cancellationToken)
    {
        using var turn = await _removing.EnterAsync(cancellationToken).ConfigureAwait(false);
        await DeleteTruncatedAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await ChangeAsync((r, edit) => edit.RewriteAsync(r, link, rewritten), cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code is ErrorCode.VersionMismatch or ErrorCode.Truncated)
        {
            await ledgers.DeleteAsync(rewritten, CancellationToken.None).ConfigureAwait(false);
            throw;
        }
        await DeleteTruncatedAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Deletes what earlier owners created and never listed: nobody can list it any more.
    /// Ledgers that the manifest names stay.</summary>
    public async ValueTask CollectAsync(IEnumerable<FoundLedger> unnamed, CancellationToken cancellationToken)
    {
        foreach (var ledger in unnamed)
        {
            if (ledger.Origin is { } origin && origin.Book == identity.Book && origin.Partition == identity.Partition.Value
                && origin.Epoch < Epoch && !await IsNamedAsync(ledger.Id, origin, cancellationToken).ConfigureAwait(false))
                await ledgers.DeleteAsync(ledger.Id, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Deletes the runs that earlier owners were writing or deleting.</summary>
    public async ValueTask CollectLooseAsync(CancellationToken cancellationToken)
    {
        foreach (var ledger in Manifest.Loose ?? [])
        {
            if (await FoundLedger.FindAsync(ledgers, ledger, cancellationToken).ConfigureAwait(false) is { } found)
                await CollectAsync([found], cancellationToken).ConfigureAwait(false);
            Loose?.Deleted(ledger);
        }
    }

    /// <summary>Writes the runs of the command index.</summary>
    public CommandRunStore NewRunStore() => new(ledgers, identity.Origin(LedgerPurpose.Commands, Epoch), scheduler) { Loose = Loose };

    /// <summary>Changes the command index in the manifest.</summary>
    public ValueTask ChangeCommandsAsync(Func<CommandIndex?, CommandIndex> change, CancellationToken cancellationToken) =>
        ChangeAsync(
            (r, _) =>
            {
                var changed = r with { Commands = change(r.Commands) };
                return new(Loose?.Track(changed, r.Runs) ?? changed);
            },
            cancellationToken);

    /// <summary>Raises <see cref="JournalManifest.Level"/>.</summary>
    public ValueTask RaiseAsync(Version level, CancellationToken cancellationToken) =>
        ChangeAsync((r, _) => new(r with { Level = level }), cancellationToken);

    /// <summary>Replaces <see cref="JournalManifest.Unchecked"/>.</summary>
    public ValueTask SetUncheckedAsync(IReadOnlyDictionary<string, JournalOffset> bounds, CancellationToken cancellationToken) =>
        ChangeAsync((r, _) => new(r with { Unchecked = bounds.Count == 0 ? null : bounds }), cancellationToken);

    /// <summary>Deletes a ledger beside the chain.</summary>
    public ValueTask DeleteSideLedgerAsync(LedgerId ledger, CancellationToken cancellationToken) =>
        ledgers.DeleteAsync(ledger, cancellationToken);

    /// <summary>Opens a ledger beside the chain.</summary>
    public ValueTask<ILedgerReader> OpenSideLedgerAsync(LedgerId ledger, CancellationToken cancellationToken) =>
        ledgers.OpenAsync(ledger, cancellationToken);

    /// <summary>Points the manifest at a new recovery point and deletes the ledger of the one before.</summary>
    public async ValueTask SetRecoveryPointAsync(RecoveryPoint point, CancellationToken cancellationToken)
    {
        var before = Manifest.RecoveryPoint;
        await ChangeAsync((r, _) => new(r with { RecoveryPoint = point }), cancellationToken).ConfigureAwait(false);
        if (before is not null)
            await ledgers.DeleteAsync(before.Ledger, cancellationToken).ConfigureAwait(false);
    }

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
        var kept = await Reader.SearchAsync(before, static (chain, offset, token) => chain.LedgerOfAsync(offset, token), cancellationToken)
            .ConfigureAwait(false);
        if (kept.First <= Manifest.Start)
            return Manifest.Start;
        await DeleteTruncatedAsync(cancellationToken).ConfigureAwait(false);
        while (Manifest.Start < kept.First)
        {
            await ChangeAsync(async (r, edit) => With(await edit.TruncateAsync(r, kept.First, states).ConfigureAwait(false), timers),
                cancellationToken).ConfigureAwait(false);
            await DeleteTruncatedAsync(cancellationToken).ConfigureAwait(false);
        }
        return Manifest.Start;
    }

    /// <summary>Waits for what is in flight and closes the ledger that is being written: the next owner then need not fence and recover it.
    /// Nothing may be appended afterwards.</summary>
    public ValueTask CloseAsync(CancellationToken cancellationToken) => writer.CloseAsync(cancellationToken);

    public ValueTask DisposeAsync() => writer.DisposeAsync();

    private static JournalManifest With(JournalManifest cut, CarriedTimers? timers) =>
        cut.Timers?.Ledger is { } replaced && replaced != timers?.Ledger
            ? cut with { Timers = timers, Truncated = [.. cut.Truncated!, replaced] }
            : cut with { Timers = timers };

    private async ValueTask DeleteTruncatedAsync(CancellationToken cancellationToken)
    {
        foreach (var gone in Manifest.Truncated ?? [])
        {
            Reader.Forget(gone);
            await ledgers.DeleteAsync(gone, cancellationToken).ConfigureAwait(false);
        }
    }

    private async ValueTask<bool> IsNamedAsync(LedgerId ledger, LedgerOrigin origin, CancellationToken cancellationToken) =>
        Manifest.RecoveryPoint?.Ledger == ledger || Manifest.Timers?.Ledger == ledger || Manifest.Truncated?.Contains(ledger) == true
        || Manifest.Runs.Contains(ledger)
        || (await Reader.FindLinkAsync(origin.Rewrites ?? ledger, cancellationToken).ConfigureAwait(false))?.Stored == ledger;

    private async ValueTask ChangeAsync(
        Func<JournalManifest, ChainEdit, ValueTask<JournalManifest>> change, CancellationToken cancellationToken)
    {
        using var turn = await _changing.EnterAsync(cancellationToken).ConfigureAwait(false);
        var before = Manifest;
        var changed = await change(before, record.Edit(Epoch, _version, cancellationToken)).ConfigureAwait(false);
        (Reader.Manifest, _version) = await record.WriteAsync(changed, _version, cancellationToken).ConfigureAwait(false);
        await record.SweepAsync(before, Manifest, cancellationToken).ConfigureAwait(false);
    }
}
