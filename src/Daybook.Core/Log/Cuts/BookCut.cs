using System.Globalization;
using Daybook.Core.Common;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>A consistent state of a book: an end in each journal, such that no transaction is split.</summary>
/// <param name="Ends">The offset after the last record, for each partition.</param>
/// <param name="Journals">The manifests as they would be if the book had ended there. A partition that never had an owner has none.</param>
/// <param name="Cuts">Where the ledgers end that the cut goes through.</param>
internal sealed record BookCut(
    IReadOnlyList<long> Ends, IReadOnlyDictionary<PartitionId, JournalManifest> Journals, IReadOnlyDictionary<LedgerId, LedgerEnd> Cuts)
{
    /// <summary>The ledgers that it needs, in the order of their ids.</summary>
    public IEnumerable<LedgerId> Ledgers => Journals.Values.SelectMany(journal => journal.Named).OrderBy(ledger => ledger.Value);

    /// <summary>Cuts a book that may be running, so that everything that is durable at the call is included.</summary>
    /// <param name="ends">Measures the journals.</param>
    /// <param name="before">An earlier measurement. The cut uses its recovery points and runs, which show only what was durable.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <returns>The cut, and the moment at which the book had that state.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>: events were deleted meanwhile; retry.</exception>
    public static async ValueTask<(DateTimeOffset Moment, BookCut Cut)> TakeAsync(
        JournalEnds ends, IReadOnlyList<JournalEnd> before, CancellationToken cancellationToken)
    {
        var (moment, readers, offsets) = await ends.CutAsync(cancellationToken).ConfigureAwait(false);
        var (journals, cuts) = (new Dictionary<PartitionId, JournalManifest>(), new Dictionary<LedgerId, LedgerEnd>());
        foreach (var (i, reader) in readers.Index().Where(each => each.Item.Manifest.Ledgers.Count > 0))
        {
            var (manifest, last) = await JournalCut.EndAsync(reader, offsets[i], cancellationToken).ConfigureAwait(false);
            var (point, commands) = (before[i].Manifest.RecoveryPoint, before[i].Manifest.Commands?.Before(offsets[i]));
            var lacksOutcomes = manifest.Start > before[i].Manifest.Start && manifest.Commands is not null;
            if (manifest.Start > (point?.Offset ?? default) || lacksOutcomes)
                throw new DaybookException(ErrorCode.Truncated,
                    $"The journal of partition {i} was truncated repeatedly during the backup. Try again later.");
            journals[new PartitionId(i)] = manifest with
            {
                RecoveryPoint = point, Commands = commands, Truncated = null, Loose = null, Unchecked = null,
                Heads = before[i].Manifest.Heads,
                Summaries = SummaryLedger.Before(before[i].Manifest.Summaries, offsets[i]),
            };
            cuts[manifest.Ledgers[^1].Stored] = last;
        }
        return (moment, new BookCut(Array.ConvertAll(offsets, offset => offset.Value), journals, cuts));
    }

    /// <summary>The latest consistent state that has nothing after a position, which must not be beyond this cut, or no command written
    /// after a time. With neither, this cut, which was made at <paramref name="taken"/>.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: that state is empty.
    /// <see cref="ErrorCode.Truncated"/>: events that it needs were deleted.</exception>
    public async ValueTask<BookCut> UpToAsync(
        ILedgerStore ledgers, BookPosition? position, DateTimeOffset? time, DateTimeOffset taken, CancellationToken cancellationToken)
    {
        if (position is null && time is null)
            return this;
        var readers = Readers(ledgers);
        var earlier = new EarlierCut(readers, Ends) { Taken = taken };
        var ends = position is null
            ? await earlier.AtAsync(Microseconds.EndOf(time!.Value), cancellationToken).ConfigureAwait(false)
            : await earlier.AtAsync(position, cancellationToken).ConfigureAwait(false);
        if (ends.All(end => end.Value == 0))
            throw new DaybookException(ErrorCode.InvalidArgument,
                "The backup has no event up to that point. Choose a later position or time. Imported events count from their import.");
        var (journals, cuts) = (Journals.ToDictionary(), Cuts.ToDictionary());
        for (var i = 0; i < readers.Length; i++)
        {
            if (readers[i] is not { } journal || ends[i].Value >= Ends[i])
                continue;
            var (manifest, last) = await JournalCut.TryRewindAsync(journal, ends[i], cancellationToken).ConfigureAwait(false)
                ?? throw new DaybookException(ErrorCode.Truncated, string.Create(CultureInfo.InvariantCulture,
                    $"The backup cannot end at offset {ends[i]} of partition {i}: events before it were deleted later. Choose an earlier " +
                    $"backup, or a later position or time."));
            (journals[new PartitionId(i)], cuts[manifest.Ledgers[^1].Stored]) = (manifest, last);
        }
        return new BookCut(Array.ConvertAll(ends, end => end.Value), journals, cuts);
    }

    /// <summary>Readers of the journals; null for partitions that have none.</summary>
    public JournalReader?[] Readers(ILedgerStore ledgers)
    {
        var readers = new JournalReader?[Ends.Count];
        foreach (var (partition, manifest) in Journals)
            readers[partition.Value] = new JournalReader(ledgers, BookKeys.Manifest(partition), manifest);
        return readers;
    }
}
