using System.Globalization;
using Daybook.Core.Log;
using Daybook.Ledgers;

namespace Daybook.Tiering.Backups;

/// <summary>What of a backup a new book gets.</summary>
/// <param name="Ends">Where its journals end.</param>
/// <param name="Journals">Their manifests, by partition.</param>
/// <param name="Cuts">The ledgers that end earlier than in the backup.</param>
internal sealed record RestorePlan(IReadOnlyList<long> Ends, IReadOnlyDictionary<PartitionId, JournalManifest> Journals,
    IReadOnlyDictionary<LedgerId, LedgerEnd> Cuts)
{
    /// <summary>The ledgers that it needs, in the order of their ids.</summary>
    public IEnumerable<LedgerId> Ledgers => Journals.Values.SelectMany(journal => journal.Named).OrderBy(ledger => ledger.Value);

    /// <param name="backup">The backup.</param>
    /// <param name="ledgers">Its ledgers.</param>
    /// <param name="options">Where the book ends.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/> or <see cref="ErrorCode.InvalidArgument"/>:
    /// the backup has nothing up to there.</exception>
    public static async ValueTask<RestorePlan> MakeAsync(BackupManifest backup, ILedgerStore ledgers, RestoreOptions options,
        CancellationToken cancellationToken)
    {
        var journals = backup.Journals.ToDictionary(journal => journal.Partition, journal => journal.Journal);
        if (options is { Position: null, Time: null })
            return new RestorePlan(backup.Ends, journals, new Dictionary<LedgerId, LedgerEnd>());
        var readers = Enumerable.Range(0, backup.Ends.Count).Select(i => new PartitionId(i))
            .Select(partition => journals.TryGetValue(partition, out var journal)
            ? new JournalReader(ledgers, JournalIdentity.KeyOf(partition), journal) : null).ToArray();
        var earlier = new EarlierCut(readers, backup.Ends);
        var ends = options.Position is { } position
            ? await earlier.AtAsync(position, cancellationToken).ConfigureAwait(false)
            : await earlier.AtAsync(options.Time!.Value, cancellationToken).ConfigureAwait(false);
        if (ends.All(end => end.Value == 0))
            throw new DaybookException(ErrorCode.InvalidArgument, "The backup has no event up to there. Choose a later position or time.");
        var cuts = new Dictionary<LedgerId, LedgerEnd>();
        for (var i = 0; i < readers.Length; i++)
        {
            if (readers[i] is { } journal && ends[i].Value < backup.Ends[i])
                journals[new PartitionId(i)] = await EndAsync(journal, ends[i], i, cuts, cancellationToken).ConfigureAwait(false);
        }
        return new RestorePlan(Array.ConvertAll(ends, end => end.Value), journals, cuts);
    }

    private static async ValueTask<JournalManifest> EndAsync(
        JournalReader journal, JournalOffset end, int partition, Dictionary<LedgerId, LedgerEnd> cuts, CancellationToken cancellationToken)
    {
        if (end < journal.Manifest.States || !await ExpiredStates.AreKeptAsync(journal, end, cancellationToken).ConfigureAwait(false))
            throw Gone();
        var (manifest, last) = await JournalCut.EndAsync(journal, end, cancellationToken).ConfigureAwait(false);
        cuts[manifest.Ledgers[^1].Stored] = last;
        if (manifest.RecoveryPoint is { } point && point.Offset <= end
            && await JournalCut.HoldsAsync(manifest, last, journal, point.Ledger, cancellationToken).ConfigureAwait(false))
            return manifest;
        return manifest.Start.Value == 0
            ? manifest with { RecoveryPoint = null }
            : throw Gone();

        DaybookException Gone() => new(ErrorCode.Truncated, string.Create(CultureInfo.InvariantCulture,
            $"The backup cannot end at offset {end} of partition {partition}: events before it were deleted later. Choose an earlier " +
            $"backup, or a later position or time."));
    }
}
