using Daybook.Coordination;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>Deletes the ledgers and coordination records of a book, and leaves a tombstone. Every step can be repeated.</summary>
/// <remarks>
/// The journals are sealed, the processes are listed, and the id is replaced by compare-and-set, in this order. A process that took a
/// journal before the seal holds a lease, and is listed. A later one calls <see cref="BookSuccession.SettleAsync"/>, which either
/// rewrites the id, so that the deletion fails, or finds the tombstone. Empty sealed manifests stay, because a process that was paused all
/// along would begin a new journal where it finds none.
/// </remarks>
/// <param name="book">The book, attached without tiers.</param>
/// <param name="ledgerName">Its name in a shared store; null for the default.</param>
internal sealed class BookDeletion(StoredBook book, string? ledgerName)
{
    private const int LedgersAtOnce = 16;

    private readonly ILedgerStore _store = (book.Ledgers as RelocatedLedgers)?.Store ?? book.Ledgers;
    private readonly ICoordinator _records = book.Coordinator;

    /// <summary>Makes all checks, and writes nothing.</summary>
    public async ValueTask<DeletionSurvey> SurveyAsync(Guid? expected, CancellationToken cancellationToken)
    {
        var identity = await _records.ReadAsync(BookKeys.Id, cancellationToken).ConfigureAwait(false) ?? throw StoredBook.Missing();
        await StoredLevel.ReadAsync(_records, cancellationToken).ConfigureAwait(false); // refuses the book of a newer release
        var survey = DeletionSurvey.Of(
            identity, await LedgerInventory.TakeAsync(_store, _records, ledgerName, cancellationToken).ConfigureAwait(false));
        if (expected is { } id && id != survey.Id)
            throw new DaybookException(ErrorCode.OtherBook,
                $"The book at this location has the id {survey.Id}, not {id}. Nothing was deleted. Check the location.");
        survey.Ledgers.ExpectOf(survey.Id);
        if (survey.State != DeletionSurvey.Deleted)
            await ExpectUnusedAsync(cancellationToken).ConfigureAwait(false);
        return survey;
    }

    /// <summary>The keys of all records that are not part of the tombstone.</summary>
    public async ValueTask<IReadOnlyList<string>> ListRecordsAsync(CancellationToken cancellationToken) =>
    [
        .. (await ((IRecordList)_records).ListAllAsync(cancellationToken).ConfigureAwait(false)).Where(key =>
            key is not (BookKeys.Id or BookKeys.Partitions or BookKeys.Naming or BookKeys.UnderStore)
            && !CoordinationKey.IsChild(BookKeys.Journals, key)),
    ];

    public async ValueTask RunAsync(Guid id, CancellationToken cancellationToken)
    {
        var survey = await SurveyAsync(id, cancellationToken).ConfigureAwait(false);
        if (survey.State != DeletionSurvey.Deleted)
            await EndAsync(survey, cancellationToken).ConfigureAwait(false);

        // The ledgers go first, because a repetition needs the manifests to find them.
        var ledgers = await LedgerInventory.TakeAsync(_store, _records, ledgerName, cancellationToken).ConfigureAwait(false);
        foreach (var some in ledgers.OwnedBy(id).Chunk(LedgersAtOnce))
            await Task.WhenAll(some.Select(ledger => _store.DeleteAsync(ledger, cancellationToken).AsTask())).ConfigureAwait(false);
        await SealAsync(empties: true, cancellationToken).ConfigureAwait(false);
        foreach (var key in await ListRecordsAsync(cancellationToken).ConfigureAwait(false))
        {
            if (await _records.ReadAsync(key, cancellationToken).ConfigureAwait(false) is { } record)
                await _records.DeleteAsync(key, record.Version, cancellationToken).ConfigureAwait(false);
        }
        foreach (var store in new object[] { _store, _records }.OfType<IPurgingStore>())
            await store.PurgeAsync(cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask EndAsync(DeletionSurvey survey, CancellationToken cancellationToken)
    {
        try
        {
            if (survey.State == DeletionSurvey.Current)
                await SealAsync(empties: false, cancellationToken).ConfigureAwait(false);
            await ExpectUnusedAsync(cancellationToken).ConfigureAwait(false);
            await SettledWrite.WriteAsync(_records, BookKeys.Id, survey.Tombstone(), survey.Identity.Version, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.VersionMismatch)
        {
            throw new DaybookException(ErrorCode.AlreadyInUse,
                "Another process has just begun to use the book. Nothing was deleted. Stop that process, and try again.", e);
        }
    }

    /// <summary>Unlike <see cref="JournalSeal"/>, it recovers no ledger, so it also works when the book's bookies are lost.</summary>
    private async ValueTask SealAsync(bool empties, CancellationToken cancellationToken)
    {
        var partitions = await StoredBook.ReadPartitionsAsync(_records, cancellationToken).ConfigureAwait(false) ?? 0;
        foreach (var key in Enumerable.Range(0, partitions).Select(i => BookKeys.Manifest(new PartitionId(i))))
        {
            var record = await _records.ReadAsync(key, cancellationToken).ConfigureAwait(false);
            var found = record is null ? new JournalManifest() : TryParse(record);
            if ((empties ? new JournalManifest { Epoch = found?.Epoch ?? default } : found) is not { } manifest)
                continue; // no process can take a damaged journal over
            var bytes = (manifest with { Epoch = manifest.Epoch.Next, IsSealed = true }).ToBytes();
            await SettledWrite.WriteAsync(_records, key, bytes, record?.Version, cancellationToken).ConfigureAwait(false);
        }
    }

    private async ValueTask ExpectUnusedAsync(CancellationToken cancellationToken)
    {
        if (_store.ListsLocally)
            return; // this process holds the folder's lock
        var processes = await ((IProcessList)_records).ListProcessesAsync(cancellationToken).ConfigureAwait(false);
        if (processes.Count > 0)
            throw new DaybookException(ErrorCode.AlreadyInUse,
                $"The book is in use by {string.Join(", ", processes.Select(each => each.Name).Distinct())}. Nothing was deleted. " +
                "Stop all its processes, including standbys. One that has crashed counts until its leases expire.");
    }

    private static JournalManifest? TryParse(CoordinationRecord record)
    {
        try
        {
            return JournalManifest.Parse(record.Key, record.Value.Span);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Corrupted)
        {
            return null;
        }
    }
}
