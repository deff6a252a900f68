namespace Daybook.Core.Log;

/// <summary>Reads the runs, summaries and recovery points of a book, which may be running, and reports damage to their owners.</summary>
internal sealed class DerivedCheck(StoredBook book)
{
    /// <inheritdoc cref="JournalReader.EntryRead"/>
    public Action? EntryRead { get; init; }

    /// <summary>Checks every derived ledger that a manifest names.</summary>
    public async ValueTask<List<DerivedDamage>> RunAsync(CancellationToken cancellationToken)
    {
        var found = new List<DerivedDamage>();
        foreach (var key in await book.Coordinator.ListAsync(BookKeys.Journals, cancellationToken).ConfigureAwait(false))
        {
            var partition = BookKeys.PartitionOf(key);
            var journal = await book.ReadJournalAsync(partition, cancellationToken).ConfigureAwait(false);
            foreach (var (ledger, _) in journal?.Reader.Manifest.Derived() ?? [])
            {
                if (await ExamineAsync(partition, ledger, cancellationToken).ConfigureAwait(false) is { } damage)
                    found.Add(damage);
            }
        }
        return found;
    }

    /// <summary>Checks one ledger. If it is damaged, this also reads what it would be rebuilt from.</summary>
    /// <returns>Null if it is intact, or was replaced meanwhile.</returns>
    public async ValueTask<DerivedDamage?> ExamineAsync(PartitionId partition, LedgerId ledger, CancellationToken cancellationToken)
    {
        if (await FindFailureAsync(ledger, cancellationToken).ConfigureAwait(false) is not { } failure
            || await ReadManifestAsync(partition, cancellationToken).ConfigureAwait(false) is not { } manifest
            || manifest.FindDerived(ledger) is not { } purpose)
            return null;
        await DamageReports.AddAsync(book.Coordinator, BookKeys.Manifest(partition), ledger, cancellationToken).ConfigureAwait(false);
        var whyNeeded = await WhyNeededAsync(partition, ledger, cancellationToken).ConfigureAwait(false);
        return new DerivedDamage(partition, ledger, purpose, failure, whyNeeded);
    }

    /// <summary>Reads what a ledger would be rebuilt from.</summary>
    /// <returns>Why the journal cannot replace it; null if it can, or if the ledger was replaced meanwhile.</returns>
    public async ValueTask<string?> WhyNeededAsync(PartitionId partition, LedgerId ledger, CancellationToken cancellationToken)
    {
        if (await ReadManifestAsync(partition, cancellationToken).ConfigureAwait(false) is not { } manifest
            || manifest.FindDerived(ledger) is not { } purpose)
            return null;
        if (manifest.Without(ledger) is not { } rest)
            return "the records that it was made from were truncated";
        if (purpose == LedgerPurpose.Heads && rest is { Start.Value: 0, RecoveryPoint: { } point }
            && await FindFailureAsync(point.Ledger, cancellationToken).ConfigureAwait(false) is not null)
            rest = rest with { RecoveryPoint = null }; // the takeover would replay the whole journal
        return await FindDamagedSourceAsync(partition, SourcesOf(purpose, rest), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The ledgers that a takeover must read after a drop. Nothing waits for summaries.</summary>
    private static IEnumerable<LedgerId> SourcesOf(LedgerPurpose dropped, JournalManifest rest)
    {
        if (dropped == LedgerPurpose.Summaries)
            yield break;
        if (dropped == LedgerPurpose.Heads && rest is { Start.Value: > 0, RecoveryPoint: { } point })
            yield return point.Ledger;
        var start = dropped == LedgerPurpose.Commands ? rest.Commands!.End : rest.ReplayStart;
        for (var i = 0; i < rest.Ledgers.Count; i++)
        {
            if (i + 1 == rest.Ledgers.Count || rest.Ledgers[i + 1].First > start)
                yield return rest.Ledgers[i].Stored;
        }
    }

    /// <summary>Whether a ledger ends with the record that its writer adds last.</summary>
    private static bool IsComplete(LedgerPurpose? purpose, JournalEntry? last)
    {
        var kind = default(RecordKind?);
        if (last is { } entry && purpose is LedgerPurpose.Heads or LedgerPurpose.Commands or LedgerPurpose.RecoveryPoint)
        {
            for (var cursor = new RecordCursor(entry.Data.Span); cursor.MoveNext();)
                kind = cursor.Kind;
        }
        return purpose switch
        {
            LedgerPurpose.Heads or LedgerPurpose.Commands => kind == RecordKind.RunSummary,
            LedgerPurpose.RecoveryPoint => kind == RecordKind.RecoveryEnd,
            _ => true,
        };
    }

    private async ValueTask<string?> FindDamagedSourceAsync(
        PartitionId partition, IEnumerable<LedgerId> sources, CancellationToken cancellationToken)
    {
        foreach (var source in sources)
        {
            if (await FindFailureAsync(source, cancellationToken).ConfigureAwait(false) is not null
                && await ReadManifestAsync(partition, cancellationToken).ConfigureAwait(false) is { } now
                && (now with { Truncated = null }).Named.Contains(source))
                return $"ledger {source} is damaged or lost too";
        }
        return null;
    }

    /// <summary>A ledger that was offloaded is not lost, although a reader without the tiers does not find it.</summary>
    private async ValueTask<DaybookException?> FindFailureAsync(LedgerId ledger, CancellationToken cancellationToken)
    {
        try
        {
            var reader = await book.Ledgers.OpenAsync(ledger, cancellationToken).ConfigureAwait(false);
            var (isClosed, last) = (reader.IsClosed, default(JournalEntry?));
            await foreach (var entry in reader.ReadAsync(new EntryId(0), reader.LastAddConfirmed, cancellationToken).ConfigureAwait(false))
            {
                last = JournalReader.Verified(ledger, entry);
                EntryRead?.Invoke();
            }
            return !isClosed || IsComplete(LedgerOrigin.TryRead(reader.Metadata.Span)?.Purpose, last) ? null
                : new DaybookException(ErrorCode.Corrupted, $"Ledger {ledger} is incomplete.");
        }
        catch (DaybookException e) when (DerivedLedgers.IsLoss(e))
        {
            var isOffloaded = e.Code == ErrorCode.NoSuchLedger
                && await book.Coordinator.ReadAsync(BookKeys.OffloadedLedger(ledger), cancellationToken).ConfigureAwait(false) is not null;
            return isOffloaded ? null : e;
        }
    }

    private ValueTask<JournalManifest?> ReadManifestAsync(PartitionId partition, CancellationToken cancellationToken) =>
        new ManifestRecord(book.Coordinator, BookKeys.Manifest(partition)).ReadWholeAsync(cancellationToken);
}
