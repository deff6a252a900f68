using System.Collections.Concurrent;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>
/// The life cycle of the ledgers that an owner writes beside its chain: recovery points, carried timers, rewritten ledgers and runs. Each
/// is in <see cref="JournalManifest.Loose"/> from before its first entry until the manifest names it, and again from its replacement until
/// it is deleted. So whatever interrupts the owner, the manifest leads to what is left.
/// </summary>
/// <param name="journal">The owner's journal.</param>
/// <param name="ledgers">Where the ledgers are.</param>
/// <param name="identity">Which journal it is.</param>
/// <param name="newToken">Makes a <see cref="LedgerOrigin.Token"/>.</param>
internal sealed class SideLedgers(Journal journal, ILedgerStore ledgers, JournalIdentity identity, Func<Guid> newToken)
{
    private readonly ConcurrentDictionary<LedgerId, bool> _inUse = []; // being written, named or replaced
    private readonly ConcurrentDictionary<LedgerId, bool> _deleted = [];

    /// <summary>The metadata for a new ledger of this owner.</summary>
    public LedgerOrigin Origin(LedgerPurpose purpose) => identity.Origin(purpose, journal.Epoch);

    /// <summary>Writes a ledger, names it in the manifest, and deletes what it replaces.</summary>
    /// <param name="origin">Its metadata.</param>
    /// <param name="fill">Writes its entries and closes it.</param>
    /// <param name="name">Puts it into the manifest.</param>
    /// <param name="cancellationToken">Stops it before the ledger is filled.</param>
    public async ValueTask ReplaceAsync(
        LedgerOrigin origin, Func<ILedgerWriter, ValueTask> fill, Func<JournalManifest, LedgerId, JournalManifest> name,
        CancellationToken cancellationToken)
    {
        var written = await WriteAsync(origin, fill, cancellationToken).ConfigureAwait(false);
        await CommitAsync(written, (manifest, _) => new(name(manifest, written))).ConfigureAwait(false);
    }

    /// <summary>The first half of <see cref="ReplaceAsync"/>. Pass the result to <see cref="CommitAsync"/> or
    /// <see cref="Release"/>.</summary>
    public async ValueTask<LedgerId> WriteAsync(
        LedgerOrigin origin, Func<ILedgerWriter, ValueTask> fill, CancellationToken cancellationToken)
    {
        var writer = await ledgers.CreateAsync(MetadataOf(origin), cancellationToken).ConfigureAwait(false);
        _inUse[writer.Id] = true;
        try
        {
            await using var closing = writer.ConfigureAwait(false);
            await NoteAsync(writer.Id).ConfigureAwait(false);
            await fill(writer).ConfigureAwait(false);
            return writer.Id;
        }
        catch
        {
            await DiscardAsync(writer.Id).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Changes the manifest, and then deletes the side ledgers that it no longer names. After a failure, the new ledger is deleted
    /// only if it is certain that no manifest names it.</summary>
    /// <param name="written">The new ledger that the change names; null if there is none.</param>
    /// <param name="change">The change.</param>
    /// <param name="changed">Runs between the change and the deletions.</param>
    public async ValueTask CommitAsync(
        LedgerId? written, Func<JournalManifest, ChainEdit, ValueTask<JournalManifest>> change, Action? changed = null)
    {
        List<SideLedger>? replaced = null;
        try
        {
            await journal.ChangeAsync(EditAsync, CancellationToken.None).ConfigureAwait(false);
            changed?.Invoke();
            await DeleteAsync(replaced!).ConfigureAwait(false);
        }
        catch (Exception e) when (written is { } unnamed && journal.Manifest.Loose?.Contains(unnamed) == true
            && (replaced is null || e is DaybookException { Code: ErrorCode.VersionMismatch }))
        {
            await DiscardAsync(unnamed).ConfigureAwait(false);
            throw;
        }
        finally
        {
            Release(written);
            replaced?.ForEach(each => Release(each.Ledger));
        }

        async ValueTask<JournalManifest> EditAsync(JournalManifest before, ChainEdit edit)
        {
            var after = await change(before, edit).ConfigureAwait(false);
            replaced = [.. before.SideLedgers.Except(after.SideLedgers)];
            replaced.ForEach(each => _inUse[each.Ledger] = true);
            return WithLoose(after, [.. (after.Loose ?? []).Where(each => each != written), .. replaced.Select(each => each.Ledger)]);
        }
    }

    /// <summary>Gives up a ledger that was written. Unless the manifest names it, it is deleted when the next one is written.</summary>
    public void Release(LedgerId? written)
    {
        if (written is { } ledger)
            _inUse.TryRemove(ledger, out _);
    }

    /// <summary>Deletes what earlier owners have left. No manifest can name it any more. Call it before anything is written.</summary>
    /// <param name="unnamed">Ledgers that an audit has found. Those that the manifest names, and those of other owners, stay.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async ValueTask CollectAsync(IEnumerable<FoundLedger> unnamed, CancellationToken cancellationToken)
    {
        foreach (var ledger in unnamed.Where(each => each.Origin?.Epoch < journal.Epoch))
            await DeleteIfUnnamedAsync(ledger, cancellationToken).ConfigureAwait(false);
        await CollectLooseAsync(journal.Manifest.Loose ?? [], cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Deletes the loose ledgers that are not in use.</summary>
    public async ValueTask DeleteAbandonedAsync() =>
        await CollectLooseAsync(await FindAbandonedAsync([]).ConfigureAwait(false), CancellationToken.None).ConfigureAwait(false);

    /// <summary>Drops the ledgers that were deleted from a manifest that is about to be written.</summary>
    public JournalManifest WithoutDeleted(JournalManifest manifest)
    {
        if (_deleted.IsEmpty)
            return manifest;
        var gone = _deleted.Keys;
        foreach (var ledger in gone)
            _deleted.TryRemove(ledger, out _);
        return WithLoose(manifest, [.. (manifest.Loose ?? []).Except(gone)]);
    }

    private static JournalManifest WithLoose(JournalManifest manifest, LedgerId[] loose) =>
        manifest with { Loose = loose.Length == 0 ? null : loose };

    /// <summary>A long placement rule may leave no room for the token, which only saves backups some reading.</summary>
    private byte[] MetadataOf(LedgerOrigin origin) =>
        (origin with { Token = newToken() }).ToBytes() is { Length: <= LedgerErrors.MaxMetadataBytes } bytes ? bytes : origin.ToBytes();

    private async ValueTask NoteAsync(LedgerId ledger)
    {
        var abandoned = await FindAbandonedAsync([ledger]).ConfigureAwait(false);
        try
        {
            await CollectLooseAsync(abandoned, CancellationToken.None).ConfigureAwait(false);
        }
        catch (DaybookException) // they stay loose
        {
        }
    }

    /// <summary>Notes new ledgers. That write also proves that no earlier one is still in doubt, so the loose ledgers that are not in use
    /// can go.</summary>
    private async ValueTask<LedgerId[]> FindAbandonedAsync(LedgerId[] added)
    {
        LedgerId[] abandoned = [];
        await journal.ChangeAsync(
            (manifest, _) =>
            {
                abandoned = [.. (manifest.Loose ?? []).Where(each => !_inUse.ContainsKey(each) && !_deleted.ContainsKey(each))];
                return new(WithLoose(manifest, [.. manifest.Loose ?? [], .. added]));
            },
            CancellationToken.None).ConfigureAwait(false);
        return abandoned;
    }

    private async ValueTask CollectLooseAsync(IEnumerable<LedgerId> loose, CancellationToken cancellationToken)
    {
        foreach (var ledger in loose)
        {
            if (await FoundLedger.FindAsync(ledgers, ledger, cancellationToken).ConfigureAwait(false) is { } found)
                await DeleteIfUnnamedAsync(found, cancellationToken).ConfigureAwait(false);
            _deleted[ledger] = true;
        }
    }

    private async ValueTask DeleteIfUnnamedAsync(FoundLedger ledger, CancellationToken cancellationToken)
    {
        var (id, manifest) = (ledger.Id, journal.Manifest);
        if (ledger.Origin is { } origin && origin.Book == identity.Book && origin.Partition == identity.Partition.Value
            && !manifest.SideLedgers.Any(each => each.Ledger == id) && manifest.Truncated?.Contains(id) != true
            && (await journal.Reader.FindLinkAsync(origin.Rewrites ?? id, cancellationToken).ConfigureAwait(false))?.Stored != id)
            await ledgers.DeleteAsync(id, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Deletes a new ledger after a failure, without hiding that failure.</summary>
    private async ValueTask DiscardAsync(LedgerId ledger)
    {
        try
        {
            await DeleteAsync(ledger).ConfigureAwait(false);
        }
        catch (DaybookException) // it stays loose
        {
        }
        finally
        {
            Release(ledger);
        }
    }

    private async ValueTask DeleteAsync(List<SideLedger> replaced)
    {
        foreach (var (ledger, purpose) in replaced)
        {
            if (purpose == LedgerPurpose.Timers) // the only kind that the journal's reader keeps open
                journal.Reader.Forget(ledger);
            await DeleteAsync(ledger).ConfigureAwait(false);
        }
    }

    private async ValueTask DeleteAsync(LedgerId ledger)
    {
        await ledgers.DeleteAsync(ledger, CancellationToken.None).ConfigureAwait(false);
        _deleted[ledger] = true;
    }
}

/// <summary>A ledger that a manifest names beside its chain.</summary>
internal readonly record struct SideLedger(LedgerId Ledger, LedgerPurpose Purpose);
