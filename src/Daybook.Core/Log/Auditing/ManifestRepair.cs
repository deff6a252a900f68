using System.Text;
using Daybook.Coordination;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>
/// Compares ledgers and manifests of a book that nobody has open, and puts manifests together from ledgers alone where the coordinator's
/// records were lost or are older than the ledgers. Reports what it finds and what would be lost; changes records only when asked to,
/// and never a ledger.
/// </summary>
internal sealed class ManifestRepair(ILedgerStore ledgers, ICoordinator coordinator, Action<string> report)
{
    private const int MostListed = 100;

    private int _losses;

    /// <summary>Examines the book, and with <paramref name="apply"/> writes the manifests that the ledgers give.</summary>
    /// <returns>Whether the book opens now, as far as ledgers and records are concerned.</returns>
    public async ValueTask<bool> RunAsync(bool apply, CancellationToken cancellationToken)
    {
        if (await IsWholeAsync(cancellationToken).ConfigureAwait(false))
            return true;
        var found = await FoundLedger.AllAsync(ledgers, cancellationToken).ConfigureAwait(false);
        var books = BooksOf(found);
        if (books is not [var book])
        {
            report($"The ledgers belong to {books.Count} books; records can be rebuilt for only one book.");
            return false;
        }
        var manifests = await LedgerAudit.ReadManifestsAsync(coordinator, pageLost: _ => { }, cancellationToken).ConfigureAwait(false);
        var lost = found.Where(ledger => !ledger.IsEmpty && ledger.Origin is null).Select(ledger => ledger.Id).ToHashSet();
        lost.ExceptWith(manifests.Values.SelectMany(manifest => manifest.Named));
        foreach (var ledger in found.Where(ledger => lost.Contains(ledger.Id)))
            LeaveOut($": {ledger}, which does not record where it belongs.");
        for (var partition = 0; partition < book.Partitions; partition++)
        {
            var key = BookKeys.Manifest(new PartitionId(partition));
            var manifest = await PlanAsync(key, found, manifests.GetValueOrDefault(key), partition,
                cancellationToken).ConfigureAwait(false);
            if (apply)
                await WriteAsync(key, manifest, cancellationToken).ConfigureAwait(false);
        }
        if (_losses == 0)
            report("Nothing would be lost.");
        if (!apply)
        {
            report("Nothing was changed. To write these manifests: daybook repair --book FOLDER --apply");
            return false;
        }
        var map = new PartitionMap(book.Partitions, PlacementRule.FromStored(book.Placement));
        await WriteAsync(BookKeys.Partitions, new PartitionsRecord(map).ToBytes(), cancellationToken).ConfigureAwait(false);
        await TurnOffCopyAsync(found, cancellationToken).ConfigureAwait(false);
        await WriteAsync(BookKeys.Id, Encoding.ASCII.GetBytes(book.Book.ToString("D")), cancellationToken).ConfigureAwait(false);
        await LevelRepair.RecordAsync(ledgers, coordinator, cancellationToken).ConfigureAwait(false);
        report("The manifests were written.");
        return lost.Count == 0 && await IsWholeAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A separated or restored book may have had its side effects off, which only the lost records showed.</summary>
    private async ValueTask TurnOffCopyAsync(List<FoundLedger> found, CancellationToken cancellationToken)
    {
        var origins = found.Select(ledger => ledger.Origin).OfType<LedgerOrigin>().ToList();
        if (!origins.Exists(origin => origin.Level >= BookLevels.V06)
            || !origins.Exists(origin => origin.Book != origins[0].Book || origin.Epoch.Value >= NewBook.EpochGap)
            || await coordinator.ReadAsync(BookKeys.Id, cancellationToken).ConfigureAwait(false) is not null)
            return;
        await SideEffectRecord.WriteAsync(coordinator, cancellationToken).ConfigureAwait(false);
        report("The book was made from another, so its reactions, outlets and timers are off. To start them: daybook side-effects on");
    }

    /// <summary>An origin of each book. A separated copy has the ledgers of its original, which do not count as another book.</summary>
    private static List<LedgerOrigin> BooksOf(List<FoundLedger> found)
    {
        var books = found.Where(ledger => ledger is { Origin: not null, IsEmpty: false }).OrderBy(ledger => ledger.Id.Value)
            .Select(ledger => ledger.Origin!).GroupBy(origin => origin.Book).ToList();
        return [.. books.Where((book, i) => i + 1 == books.Count || !Continues(books[i + 1], book)).Select(book => book.First())];
    }

    /// <summary>Another book would start its epochs and offsets again.</summary>
    private static bool Continues(IEnumerable<LedgerOrigin> later, IEnumerable<LedgerOrigin> earlier)
    {
        var ends = earlier.Where(origin => origin.Purpose == LedgerPurpose.Journal).GroupBy(origin => origin.Partition)
            .ToDictionary(links => links.Key, links => links.Last());
        return later.All(origin => origin.Partitions == earlier.First().Partitions && (!ends.TryGetValue(origin.Partition, out var end)
            || (origin.Epoch > end.Epoch && (origin.Purpose != LedgerPurpose.Journal || origin.First > end.First))));
    }

    private async ValueTask<bool> IsWholeAsync(CancellationToken cancellationToken)
    {
        var (_, problems) = await new LedgerAudit(ledgers, coordinator).ExamineAsync(cancellationToken).ConfigureAwait(false);
        report(problems.Count == 0 ? "Ledgers and manifests belong together." : LedgerAudit.Describe(problems));
        return problems.Count == 0 && await HasOutcomesAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A lost run does not keep the book from opening. Its owner builds it again, unless its records were truncated.</summary>
    private async ValueTask<bool> HasOutcomesAsync(CancellationToken cancellationToken)
    {
        var before = _losses;
        foreach (var (key, manifest) in await LedgerAudit.ReadManifestsAsync(coordinator, cancellationToken).ConfigureAwait(false))
        {
            foreach (var run in manifest.Commands?.Runs.Where(run => run.HasOutcomes) ?? [])
            {
                if (await FoundLedger.FindAsync(ledgers, run.Layout.Ledger, cancellationToken).ConfigureAwait(false) is null)
                    LeaveOut(
                        $" in '{key}': the command ids of offsets {run.From} to {run.End}, because ledger {run.Layout.Ledger} is lost.");
            }
            foreach (var run in (manifest.Heads?.Runs ?? []).Where((_, i) => manifest.WithOnly(manifest.Heads!.Take(i)) is null))
            {
                if (await FoundLedger.FindAsync(ledgers, run.Layout.Ledger, cancellationToken).ConfigureAwait(false) is null)
                    LeaveOut($" in '{key}': the stream heads in the lost ledger {run.Layout.Ledger}. Restore the book from a backup.");
            }
        }
        return _losses == before;
    }

    /// <summary>The longest chain of ledgers whose offsets follow each other.</summary>
    private async ValueTask<JournalManifest> PlanAsync(
        string key, List<FoundLedger> found, JournalManifest? now, int partition, CancellationToken cancellationToken)
    {
        var named = now?.Ledgers.Select(link => link.Stored).ToHashSet() ?? [];
        var own = found.Where(ledger => ledger.Origin?.Partition == partition || named.Contains(ledger.Id)).ToList();
        var chain = new List<JournalLedger>();
        JournalOffset? next = null;
        foreach (var (ledger, frames) in await InOrderAsync(own, cancellationToken).ConfigureAwait(false))
        {
            if (next is { } expected && frames.First.First != expected)
            {
                LeaveOut($" in '{key}': {ledger}, because it begins at offset {frames.First.First} and the ledgers before it " +
                    $"end at {expected}.");
                continue;
            }
            chain.Add(ledger.Origin?.Rewrites is { } link
                ? new JournalLedger(link, frames.First.First) { Rewritten = ledger.Id }
                : new JournalLedger(ledger.Id, frames.First.First));
            next = frames.Last.Next;
        }
        var start = chain.Count == 0 ? default : chain[0].First;
        var heads = await UnlessDamagedAsync(start, () => HeadRepair.IndexAsync(ledgers, own, next ?? start, cancellationToken))
            .ConfigureAwait(false);
        var point = start == default ? null
            : await HeadRepair.RecoveryPointAsync(ledgers, own, start, heads, cancellationToken).ConfigureAwait(false);
        if (start != default && point is null && now is { RecoveryPoint: not null } && now.Start == start)
        {
            (heads, point) = (now.Heads, now.RecoveryPoint); // the next owner would delete what is left of the only copy
            LeaveOut($" in '{key}': the lost part of its recovery point or stream index. Restore the book from a backup.");
        }
        if (start > default(JournalOffset) && point is null)
            LeaveOut($" in '{key}': everything before offset {start}, because there is no recovery point with all its stream heads.");
        var known = now?.Start == start ? now.Timers : null;
        var timers = known is { IsPartial: false } ? known
            : await TimersAsync(key, own, start, next ?? start, cancellationToken).ConfigureAwait(false) ?? known;
        report($"'{key}': {Describe(chain, next ?? start)}.");
        var epoch = own.Select(ledger => ledger.Origin?.Epoch ?? default).Append(now?.Epoch ?? default).Max();
        var commands = await UnlessDamagedAsync(start, () => CommandsAsync(own, start, cancellationToken)).ConfigureAwait(false);
        return new JournalManifest
        {
            Epoch = epoch, Ledgers = chain, Start = start, RecoveryPoint = point, Timers = timers, Commands = commands, Heads = heads,
            Level = own.Select(ledger => ledger.Origin?.Level).Append(now?.Level).Max()
                ?? (heads is not null || point?.Heads is not null ? BookLevels.V03
                    : await LevelRepair.FindAsync(ledgers, chain, cancellationToken).ConfigureAwait(false)),
        };
    }

    /// <summary>A journal that has all its records does without an index that cannot be read.</summary>
    private static async ValueTask<T?> UnlessDamagedAsync<T>(JournalOffset start, Func<ValueTask<T?>> find)
        where T : class
    {
        try
        {
            return await find().ConfigureAwait(false);
        }
        catch (DaybookException e) when (start == default && e.Code == ErrorCode.Corrupted)
        {
            return null;
        }
    }

    /// <summary>A complete ledger of timers that reaches from the truncated records into the chain; null if there is none.</summary>
    private async ValueTask<CarriedTimers?> TimersAsync(
        string key, List<FoundLedger> own, JournalOffset start, JournalOffset end, CancellationToken cancellationToken)
    {
        if (start == default)
            return null;
        var found = own.FindAll(ledger => ledger.Origin?.Purpose == LedgerPurpose.Timers);
        foreach (var ledger in found.OrderBy(ledger => ledger.Origin!.Timers?.Cut.Value).ThenByDescending(ledger => ledger.Id.Value))
        {
            if (ledger is { IsEmpty: false, Origin.Timers: { } summary } && summary.Cut >= start && summary.Next <= end
                && (await FrameAsync(ledger, ledger.Last, cancellationToken).ConfigureAwait(false)).Next.Value == summary.Count)
                return new CarriedTimers(ledger.Id, summary.Next);
        }
        foreach (var ledger in found)
            LeaveOut($" in '{key}': the pending timers in {ledger}. The book adopts them from its read models, if those have them.");
        return null;
    }

    /// <summary>An index with the runs that stand for truncated records. The next owner indexes the records that are left.</summary>
    private async ValueTask<CommandIndex?> CommandsAsync(List<FoundLedger> own, JournalOffset start, CancellationToken cancellationToken)
    {
        var found = new List<CommandIndex>();
        foreach (var ledger in own.Where(ledger => ledger is { IsEmpty: false, Origin.Purpose: LedgerPurpose.Commands }))
        {
            if (await CommandRunStore.ReadSummaryAsync(ledgers, ledger, cancellationToken).ConfigureAwait(false) is { } summary)
                found.Add(summary);
        }
        var kept = found.Where(summary => summary.Runs[0].HasOutcomes).ToList();
        return kept.Concat(found).FirstOrDefault() is not { Key: var key } ? null
            : new CommandIndex(key, start, new JournalOffset(long.MaxValue), [])
                .Replace([], [.. kept.Where(summary => summary.Key == key).Select(summary => summary.Runs[0] with { Uptime = 0 })])
                .Before(start);
    }

    private static string Describe(List<JournalLedger> chain, JournalOffset next)
    {
        if (chain.Count == 0)
            return "no records";
        var records = next.Value - chain[0].First.Value;
        return $"{Counted(records, "record")} (offset {chain[0].First}{(records == 1 ? "" : $" to {next.Plus(-1)}")}) " +
            $"in {Counted(chain.Count, "ledger")} " +
            (chain.Count > MostListed ? $"({chain[0].Id} to {chain[^1].Id})" : $"({string.Join(", ", chain.Select(link => link.Id))})");
    }

    private static string Counted(long count, string what) => count == 1 ? $"1 {what}" : $"{count} {what}s";

    private void LeaveOut(string what)
    {
        _losses++;
        report($"Left out{what}");
    }

    private async ValueTask<List<(FoundLedger Ledger, (EntryFrame First, EntryFrame Last) Frames)>> InOrderAsync(
        List<FoundLedger> own, CancellationToken cancellationToken)
    {
        var links = new List<(FoundLedger Ledger, (EntryFrame First, EntryFrame Last) Frames)>();
        // Of a ledger and its copies without expired events, one is whole; a copy that a crash interrupted is shorter.
        foreach (var ledger in own.GroupBy(each => each.Origin?.Rewrites ?? each.Id).Select(same => same.MaxBy(each => each.Last)!))
        {
            if (ledger is { IsEmpty: false, Origin.Purpose: LedgerPurpose.Rewritten }
                || await ledger.HoldsRecordsAsync(ledgers, cancellationToken).ConfigureAwait(false))
                links.Add((ledger, (await FrameAsync(ledger, new EntryId(0), cancellationToken).ConfigureAwait(false),
                    await FrameAsync(ledger, ledger.Last, cancellationToken).ConfigureAwait(false))));
        }
        return [.. links.OrderBy(link => link.Frames.First.First.Value).ThenBy(link => link.Frames.First.Epoch.Value)];
    }

    private async ValueTask<EntryFrame> FrameAsync(FoundLedger ledger, EntryId id, CancellationToken cancellationToken)
    {
        var reader = await ledgers.OpenAsync(ledger.Id, cancellationToken).ConfigureAwait(false);
        var entry = await reader.ReadAsync(id, cancellationToken).ConfigureAwait(false);
        return EntryFrame.Open(entry.Data.Span, ledger.Id, entry.Id);
    }

    private async ValueTask WriteAsync(string key, JournalManifest manifest, CancellationToken cancellationToken)
    {
        var record = new ManifestRecord(coordinator, key);
        var found = await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false);
        var (stored, _) = await record.WriteAsync(manifest, found?.Version, cancellationToken).ConfigureAwait(false);
        await record.Pages.SweepAsync(stored, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask WriteAsync(string key, byte[] value, CancellationToken cancellationToken)
    {
        var found = await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false);
        await coordinator.PutAsync(key, value, found?.Version, cancellationToken).ConfigureAwait(false);
    }
}
