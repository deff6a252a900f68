using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Daybook.Core.Log;

/// <summary>
/// Takes the image of a book, running or closed: copies the closed ledgers, finds a cut, and copies the rest up to it. It does not fence
/// or delay the owners of the partitions.
/// </summary>
/// <param name="book">The book, with the id from <see cref="IdOfAsync"/>.</param>
/// <param name="ends">Measures its journals.</param>
/// <param name="copy">Copies a ledger up to an end, unless it has done so before, and returns the offload record of the copy.</param>
/// <param name="derived">Copies the runs, summaries and recovery points.</param>
internal sealed class ImageCapture(
    StoredBook book, JournalEnds ends, Func<LedgerId, LedgerEnd, ValueTask<byte[]>> copy, DerivedCopies derived)
{
    private const int Attempts = 10;

    /// <summary>Retries if a ledger is truncated or a recovery point or run is replaced meanwhile.</summary>
    public async ValueTask<BookImage> RunAsync(CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var journals = await derived.MeasureAsync(cancellationToken).ConfigureAwait(false);
                foreach (var (i, end) in journals.Index()) // before the cut: it takes long
                {
                    await ForClosedAsync(end.Manifest, copy, cancellationToken).ConfigureAwait(false);
                    await AddOptionalAsync(i, end.Manifest with { Summaries = null }, [], cancellationToken).ConfigureAwait(false);
                    await TryCopyHeadsAsync(i, end.Manifest, withPoint: false, cancellationToken).ConfigureAwait(false);
                }
                return await CutAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (DaybookException e) when (e.Code is ErrorCode.NoSuchLedger or ErrorCode.Truncated && attempt < Attempts)
            {
                continue;
            }
        }
    }

    /// <summary>A book that only 0.1.0-preview has opened has no id, so one is derived from its oldest entry, which holds command ids and
    /// times. Its backups then share ledgers with each other, and never with those of another book.</summary>
    public static async ValueTask<Guid> IdOfAsync(StoredBook book, CancellationToken cancellationToken)
    {
        if (await book.Coordinator.ReadAsync(BookKeys.Id, cancellationToken).ConfigureAwait(false) is not { } record)
            return new Guid(SHA256.HashData((await OldestEntryAsync(book, cancellationToken).ConfigureAwait(false)).Span).AsSpan(0, 16));
        var text = Encoding.ASCII.GetString(record.Value.Span);
        BookIdentity.ExpectHere(text);
        return Guid.TryParse(text, out var id) ? id : throw new DaybookException(ErrorCode.Corrupted,
            $"There is no book to back up: the coordination record '{BookKeys.Id}' contains '{text}', which is not a valid book id.");
    }

    /// <summary>Empty for a book without records.</summary>
    private static async ValueTask<ReadOnlyMemory<byte>> OldestEntryAsync(StoredBook book, CancellationToken cancellationToken)
    {
        var manifests = await LedgerAudit.ReadManifestsAsync(book.Coordinator, cancellationToken).ConfigureAwait(false);
        foreach (var link in manifests.Values.SelectMany(manifest => manifest.Ledgers).OrderBy(link => link.Stored.Value))
        {
            var reader = await book.Ledgers.OpenAsync(link.Stored, cancellationToken).ConfigureAwait(false);
            if (reader.LastAddConfirmed != EntryId.None)
                return (await reader.ReadAsync(new EntryId(0), cancellationToken).ConfigureAwait(false)).Data;
        }
        return default;
    }

    private async ValueTask<BookImage> CutAsync(CancellationToken cancellationToken)
    {
        // What a recovery point shows was durable before a manifest named it, and so before the cut.
        var before = await derived.MeasureAsync(cancellationToken).ConfigureAwait(false);
        var records = new Dictionary<string, JsonElement>();
        for (var i = 0; i < before.Length; i++)
            before[i] = await AddHeadsAsync(i, before[i], records, cancellationToken).ConfigureAwait(false);
        for (var i = 0; i < before.Length; i++)
        {
            var manifest = await AddOptionalAsync(i, before[i].Manifest, records, cancellationToken).ConfigureAwait(false);
            before[i] = before[i] with { Manifest = manifest };
        }
        await CarryAsync(CopyKind.BeforeCut).ConfigureAwait(false);
        var (moment, cut) = await BookCut.TakeAsync(ends, before, cancellationToken).ConfigureAwait(false);
        await CarryAsync(CopyKind.AfterCut).ConfigureAwait(false);
        await AddNewReactionsAsync(records, cancellationToken).ConfigureAwait(false);
        await new TenantRecords(book.Coordinator).AddNewDeletionsAsync(records, cancellationToken).ConfigureAwait(false);
        if (await FormerPositions.ReadAsync(book.Coordinator, cancellationToken).ConfigureAwait(false) is { } former)
            records[BookKeys.Former] = JsonElement.Parse(former.ToBytes());
        foreach (var (partition, journal) in cut.Journals)
        {
            await ForClosedAsync(journal, AddAsync, cancellationToken).ConfigureAwait(false);
            await AddAsync(journal.Ledgers[^1].Stored, cut.Cuts[journal.Ledgers[^1].Stored]).ConfigureAwait(false);
            if (journal.Timers?.Ledger is { } timers)
                await AddAsync(timers, await ends.OfAsync(timers, null, cancellationToken).ConfigureAwait(false)).ConfigureAwait(false);
            records[BookKeys.Manifest(partition)] = JsonElement.Parse(journal.ToBytes());
        }
        long[] split = [.. cut.Cuts.Where(each => !each.Value.Rest.IsEmpty).Select(each => each.Key.Value)];
        return new BookImage { Book = book.Id, Taken = moment, Ends = cut.Ends, CutLedgers = split, Records = records };

        async ValueTask<JsonElement> AddAsync(LedgerId ledger, LedgerEnd end) =>
            records[BookKeys.OffloadedLedger(ledger)] = JsonElement.Parse(await copy(ledger, end).ConfigureAwait(false));

        async ValueTask CarryAsync(CopyKind kind)
        {
            foreach (var record in await book.ReadCarriedAsync(kind, cancellationToken).ConfigureAwait(false))
                records[record.Key] = JsonElement.Parse(record.Value.Span);
        }
    }

    /// <summary>Adds the recovery point of a journal and the runs of its heads. A busy partition soon replaces some of them, so each
    /// partition is retried by itself.</summary>
    /// <returns>The measurement whose ledgers were added.</returns>
    private async ValueTask<JournalEnd> AddHeadsAsync(
        int partition, JournalEnd end, Dictionary<string, JsonElement> records, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            if (await TryCopyHeadsAsync(partition, end.Manifest, withPoint: true, cancellationToken).ConfigureAwait(false) is var copies
                && copies.Lost is null)
            {
                copies.Copied.ForEach(each => records[BookKeys.OffloadedLedger(each.Ledger)] = JsonElement.Parse(each.Record));
                return end;
            }
            end = attempt < Attempts ? (await derived.MeasureAsync(cancellationToken).ConfigureAwait(false))[partition] : throw copies.Lost;
        }
    }

    /// <summary>The newest runs come first, because they are the next to be merged.</summary>
    private async ValueTask<(List<(LedgerId Ledger, byte[] Record)> Copied, DaybookException? Lost)> TryCopyHeadsAsync(
        int partition, JournalManifest journal, bool withPoint, CancellationToken cancellationToken)
    {
        var (copied, lost) = (new List<(LedgerId, byte[])>(), default(DaybookException));
        foreach (var (ledger, _) in journal.SideLedgers.Reverse()
            .Where(side => side.Purpose == LedgerPurpose.Heads || (withPoint && side.Purpose == LedgerPurpose.RecoveryPoint)))
        {
            try
            {
                copied.Add((ledger, await derived.CopyAsync(new PartitionId(partition), ledger, cancellationToken).ConfigureAwait(false)));
            }
            catch (DaybookException e) when (e.Code == ErrorCode.NoSuchLedger)
            {
                lost = e;
            }
        }
        return (copied, lost);
    }

    /// <summary>A reaction that has started during the cut needs the events since its start, but its progress may be ahead of the
    /// cut.</summary>
    private async ValueTask AddNewReactionsAsync(Dictionary<string, JsonElement> records, CancellationToken cancellationToken)
    {
        foreach (var (reaction, partition) in await book.Progress.ListAsync(cancellationToken).ConfigureAwait(false))
        {
            var key = ProgressRecords.KeyOf(reaction, partition);
            if (!records.ContainsKey(key)
                && await book.Progress.ReadAsync(reaction, partition, cancellationToken).ConfigureAwait(false) is { } state)
                records[key] = JsonElement.Parse(state.Before(DateTimeOffset.MinValue).ToBytes());
        }
    }

    /// <summary>Adds the summaries and the runs of the command index. A busy partition merges them faster than a retry could catch them,
    /// so one that is gone is left out, and the first owner of a restored book rebuilds it.</summary>
    /// <returns>The manifest with those that were added.</returns>
    private async ValueTask<JournalManifest> AddOptionalAsync(
        int partition, JournalManifest journal, Dictionary<string, JsonElement> records, CancellationToken cancellationToken)
    {
        foreach (var (ledger, _) in journal.Derived().ToList())
        {
            if (journal.FindDerived(ledger) is not (LedgerPurpose.Commands or LedgerPurpose.Summaries))
                continue;
            try
            {
                var record = await derived.CopyAsync(new PartitionId(partition), ledger, cancellationToken).ConfigureAwait(false);
                records[BookKeys.OffloadedLedger(ledger)] = JsonElement.Parse(record);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.NoSuchLedger && journal.Without(ledger) is { } rest)
            {
                journal = rest;
            }
        }
        return journal;
    }

    /// <summary>Visits every ledger of a journal except the last, which may still be written.</summary>
    private async ValueTask ForClosedAsync<T>(
        JournalManifest journal, Func<LedgerId, LedgerEnd, ValueTask<T>> visit, CancellationToken cancellationToken)
    {
        foreach (var (link, next) in journal.Ledgers.Zip(journal.Ledgers.Skip(1)))
        {
            var end = await ends.OfAsync(link.Stored, next.First, cancellationToken).ConfigureAwait(false);
            await visit(link.Stored, end).ConfigureAwait(false);
        }
    }
}
