using Daybook.Ledgers;
using Daybook.Scheduling;
using Daybook.Tiering.Copies;

namespace Daybook.Tiering.Backups;

/// <summary>Copies the ledgers of one backup, but for those that an earlier one has copied whole.</summary>
/// <param name="ledgers">Where the ledgers are.</param>
/// <param name="under">Where the copies go.</param>
/// <param name="prefix">The prefix of the book's ledgers there.</param>
/// <param name="earlier">The copies of an earlier backup.</param>
/// <param name="cut">The ledgers whose last entry is not whole there.</param>
/// <param name="scheduler">Makes up ids.</param>
internal sealed class BackupCopies(
    ILedgerStore ledgers, IUnderStore under, string prefix, IReadOnlyDictionary<LedgerId, LedgerCopy> earlier, IReadOnlyList<long> cut,
    Scheduler scheduler)
{
    /// <summary>A copy that is spread over this many earlier ones is made anew as a whole.</summary>
    private const int MostShared = 64;

    private readonly CopiedObjects _objects = new(under);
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
        copy ??= earlier.GetValueOrDefault(ledger);
        var shared = copy is null ? 0 : await SharedAsync(copy, cancellationToken).ConfigureAwait(false);
        if (copy?.Entries == entries && shared is not null && rest.IsEmpty && !cut.Contains(ledger.Value))
            return _copies[ledger] = copy;
        var reader = await ledgers.OpenAsync(ledger, cancellationToken).ConfigureAwait(false);
        var objects = $"{prefix}/{ledger}/{scheduler.NewId():N}";
        var begun = shared > 0 ? copy!.Grown(objects, shared.Value) : new LedgerCopy { State = CopyState.Begun, Objects = objects };
        copy = await _objects.StoreAsync(reader, new EntryId(entries - 1), rest, begun, cancellationToken).ConfigureAwait(false);
        Bytes += (await _objects.ReadIndexAsync(copy,
            cancellationToken).ConfigureAwait(false)).Bytes - ((long)(shared ?? 0) * PageIndex.ObjectBytes);
        return rest.IsEmpty ? _copies[ledger] = copy : copy;
    }

    /// <summary>How many objects of an earlier copy a longer one can share: those that end before its last entry,
    /// which may have been cut.</summary>
    /// <returns>Null when objects are missing or the index was changed; all are made again then.
    /// Bytes that have changed are found by a verification.</returns>
    private async ValueTask<int?> SharedAsync(LedgerCopy copy, CancellationToken cancellationToken)
    {
        _there ??= await under.ListAsync(prefix, cancellationToken).ToHashSetAsync(cancellationToken: cancellationToken)
            .ConfigureAwait(false);
        if (!_there.Contains(copy.IndexName))
            return null;
        try
        {
            var index = await _objects.ReadIndexAsync(copy, cancellationToken).ConfigureAwait(false);
            if (!Enumerable.Range(0, index.Objects).All(number => _there.Contains(copy.NameOf(number))))
                return null;
            return copy.Entries == 0 || copy.Earlier?.Count >= MostShared ? 0
                : index.Find(new EntryId(copy.Entries - 1)).Page / PageIndex.PagesPerObject;
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Corrupted or ErrorCode.NoSuchObject)
        {
            return null;
        }
    }
}
