using Daybook.Ledgers;
using Daybook.Scheduling;
using Daybook.Tiering.Copies;

namespace Daybook.Tiering.Backups;

/// <summary>Copies the ledgers of one backup, but for those that an earlier one has copied whole.</summary>
/// <param name="ledgers">Where the ledgers are.</param>
/// <param name="under">Where the copies go.</param>
/// <param name="prefix">The prefix of the book's ledgers there.</param>
/// <param name="earlier">The earlier backup.</param>
/// <param name="scheduler">Makes up ids.</param>
internal sealed class BackupCopies(ILedgerStore ledgers, IUnderStore under, string prefix, EarlierBackup earlier, Scheduler scheduler)
{
    /// <summary>A copy that is spread over this many earlier ones is made anew as a whole.</summary>
    private const int MostShared = 64;

    private readonly CopiedObjects _objects = new(under) { VerifiesDerived = true };
    private readonly Dictionary<LedgerId, LedgerCopy> _copies = [];
    private HashSet<string>? _there;

    /// <summary>How many bytes were copied.</summary>
    public long Bytes { get; private set; }

    /// <summary>Copies a ledger. One that has grown since the earlier backup shares the objects that were full by then.</summary>
    /// <param name="ledger">The ledger.</param>
    /// <param name="entries">How many whole entries the copy has.</param>
    /// <param name="rest">The part of the next entry that it also has; empty for none.</param>
    /// <param name="cancellationToken">Stops between two objects.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NoSuchLedger"/>: it was deleted.</exception>
    public async ValueTask<LedgerCopy> CopyAsync(
        LedgerId ledger, long entries, ReadOnlyMemory<byte> rest, CancellationToken cancellationToken)
    {
        if (_copies.TryGetValue(ledger, out var copy) && copy.Entries == entries && rest.IsEmpty)
            return copy;
        copy ??= earlier.Copies.GetValueOrDefault(ledger);
        var index = copy is null ? null : await FindIndexAsync(copy, cancellationToken).ConfigureAwait(false);
        if (copy?.Entries == entries && index is { } found && rest.IsEmpty
            && await earlier.HasAsync(ledger, copy, found, cancellationToken).ConfigureAwait(false))
            return _copies[ledger] = copy;
        var reader = await ledgers.OpenAsync(ledger, cancellationToken).ConfigureAwait(false);
        var shared = index is null ? 0 : Shareable(copy!, index.Value);
        var start = index is null ? null
            : await FindStartAsync(reader, copy!, index.Value, entries, cancellationToken).ConfigureAwait(false);
        (copy, var stored) = await StoreAsync(copy, shared, start).ConfigureAwait(false);
        if (shared > 0 && !stored.BeginsLike(index!.Value, shared)) // the earlier copy is from another history
            (copy, _) = await StoreAsync(null, 0, null).ConfigureAwait(false);
        return rest.IsEmpty ? _copies[ledger] = copy : copy;

        async ValueTask<(LedgerCopy, PageIndex)> StoreAsync(LedgerCopy? from, int count, CopiedStart? packed)
        {
            var objects = $"{prefix}/{ledger}/{scheduler.NewId():N}";
            var begun = count > 0 ? from!.Grown(objects, count) : new LedgerCopy { State = CopyState.Begun, Objects = objects };
            var made = await _objects.StoreAsync(reader, new EntryId(entries - 1), rest, begun, cancellationToken, packed)
                .ConfigureAwait(false);
            var pages = await _objects.ReadIndexAsync(made, cancellationToken).ConfigureAwait(false);
            Bytes += Math.Max(0, pages.Bytes - ((long)count * PageIndex.ObjectBytes));
            return (made, pages);
        }
    }

    /// <summary>The part of an earlier copy before the page of its last entry, which may have been cut.</summary>
    /// <returns>Null if the ledger must be read from its start.</returns>
    private async ValueTask<CopiedStart?> FindStartAsync(
        ILedgerReader reader, LedgerCopy copy, PageIndex index, long entries, CancellationToken cancellationToken)
    {
        if (copy.Entries == 0 || copy.Earlier?.Count >= MostShared)
            return null;
        var (page, first, _) = index.Find(new EntryId(copy.Entries - 1));
        return first > 0 && first < entries && await earlier.BeginsAlikeAsync(reader, copy, first, cancellationToken).ConfigureAwait(false)
            ? await _objects.TryReadStartAsync(copy, index, page, cancellationToken).ConfigureAwait(false)
            : null;
    }

    /// <summary>How many objects of an earlier copy a longer one can share: those that end before its last entry,
    /// which may have been cut.</summary>
    private static int Shareable(LedgerCopy copy, PageIndex index) => copy.Entries == 0 || copy.Earlier?.Count >= MostShared ? 0
        : index.Find(new EntryId(copy.Entries - 1)).Page / PageIndex.PagesPerObject;

    /// <returns>Null when objects are missing or the index was changed; all are made again then.
    /// Bytes that have changed are found by a verification.</returns>
    private async ValueTask<PageIndex?> FindIndexAsync(LedgerCopy copy, CancellationToken cancellationToken)
    {
        _there ??= await under.ListAsync(prefix, cancellationToken).ToHashSetAsync(cancellationToken: cancellationToken)
            .ConfigureAwait(false);
        if (!_there.Contains(copy.IndexName))
            return null;
        try
        {
            var index = await _objects.ReadIndexAsync(copy, cancellationToken).ConfigureAwait(false);
            return Enumerable.Range(0, index.Objects).All(number => _there.Contains(copy.NameOf(number))) ? index : null;
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Corrupted or ErrorCode.NoSuchObject)
        {
            return null;
        }
    }
}
