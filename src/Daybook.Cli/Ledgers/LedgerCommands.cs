using System.CommandLine;
using System.Globalization;
using Daybook.Cli.Books;
using Daybook.Cli.Reports;
using Daybook.Core.Log;
using Daybook.Ledgers;

namespace Daybook.Cli.Ledgers;

/// <summary><c>daybook ledgers</c>: the ledgers of a book with the bookies that hold them,
/// and the copies that are missing.</summary>
internal static class LedgerCommands
{
    public static Command Create() =>
        new("ledgers", "Look at the ledgers of a book; restore missing copies.") { List(), Show(), ReplicateCommand.Create() };

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book is not on a cluster.</exception>
    public static BookAddress.OnCluster ClusterOf(BookPlace place, ParseResult words) => place.Find(words) as BookAddress.OnCluster
        ?? throw new DaybookException(ErrorCode.InvalidArgument,
            "Only a book on bookies has copies on them. Name it as zookeeper://HOST:PORT/ROOT.");

    private static Command List()
    {
        var place = new BookPlace();
        var report = new Report<LedgerReport>(
            ("partition", each => each.Partition), ("ledger", each => $"{each.Ledger}"), ("first record", each => each.First),
            ("entries", each => each.Entries),
            ("state", each => each.IsClosed ? "closed" : "open"),
            ("bookies", each => each.Bookies is { } bookies ? string.Join(", ", bookies) : null),
            ("gone", each => each.Gone is { Count: > 0 } gone ? string.Join(", ", gone) : null),
            ("missing copies", each => each.MissingCopies));
        var command = new Command("list", "Show the ledgers of all partitions; return 1 if a bookie is gone or copies are missing.");
        place.AddTo(command);
        report.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            await using var book = await place.OpenAsync(words, token).ConfigureAwait(false);
            var found = new List<LedgerReport>();
            foreach (var (key, manifest) in await LedgerAudit.ReadManifestsAsync(book.Coordinator, token).ConfigureAwait(false))
            {
                var partition = int.Parse(key.AsSpan(JournalIdentity.Prefix.Length + 1), CultureInfo.InvariantCulture);
                foreach (var link in manifest.Ledgers)
                    found.Add(await LookAsync(partition, link, book, token).ConfigureAwait(false));
            }
            await report.WriteAsync(words, [.. found.OrderBy(each => each.Partition).ThenBy(each => each.First)]).ConfigureAwait(false);
            return found.Exists(each => each.Gone is { Count: > 0 } || each.MissingCopies > 0) ? 1 : 0;
        });
        return command;
    }

    private static Command Show()
    {
        var place = new BookPlace();
        var ledger = new Argument<long>("ledger") { Description = "Its id, as 'daybook ledgers list' shows it." };
        var report = new Report<FragmentReport>(
            ("first entry", each => each.First), ("bookies", each => string.Join(", ", each.Bookies)),
            ("gone", each => each.Gone.Count > 0 ? string.Join(", ", each.Gone) : null),
            ("lacking", each => each.Lacking.Count > 0 ? string.Join(", ", each.Lacking) : null),
            ("missing copies", each => each.MissingCopies));
        var command = new Command("show", "Show which bookies hold which entries of a ledger; return 1 if copies are missing.") { ledger };
        place.AddTo(command);
        report.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            await using var stores = await ChosenStores.OpenAsync(ClusterOf(place, words).Choose(), token).ConfigureAwait(false);
            var id = new LedgerId(words.GetValue(ledger));
            var fragments = await FragmentsAsync(stores.Ledgers, id, readsAll: true, token).ConfigureAwait(false)
                ?? throw new DaybookException(ErrorCode.InvalidArgument, $"There is no ledger {id} on these bookies.");
            await report.WriteAsync(words, fragments).ConfigureAwait(false);
            return fragments.Exists(each => each.Gone.Count > 0 || each.MissingCopies > 0) ? 1 : 0;
        });
        return command;
    }

    private static async Task<LedgerReport> LookAsync(
        int partition, JournalLedger link, LookedAtBook book, CancellationToken cancellationToken)
    {
        var reader = await book.Ledgers.OpenAsync(link.Stored, cancellationToken).ConfigureAwait(false);
        var fragments = await FragmentsAsync(book.Own, link.Stored, readsAll: false, cancellationToken).ConfigureAwait(false);
        return new LedgerReport(partition, link.Stored.Value, link.First.Value, reader.LastAddConfirmed.Value + 1, reader.IsClosed,
            fragments?.SelectMany(each => each.Bookies).Distinct().ToList(), fragments?.SelectMany(each => each.Gone).Distinct().ToList(),
            fragments?.Sum(each => each.MissingCopies));
    }

    /// <returns>Null for a ledger that is not on bookies.</returns>
    private static async Task<List<FragmentReport>?> FragmentsAsync(
        ILedgerStore store, LedgerId ledger, bool readsAll, CancellationToken cancellationToken)
    {
        if (store is not (IReplicatedLedgers replicas and ICopyChecker checker)
            || await replicas.LocateAsync(ledger, cancellationToken).ConfigureAwait(false) is not { Count: > 0 } fragments)
            return null;
        var missing = (await checker.CheckCopiesAsync(ledger, readsAll, cancellationToken).ConfigureAwait(false)).Missing
            .ToLookup(each => each.First);
        return [.. fragments.Select(each => new FragmentReport(each.First.Value, each.Ensemble, each.Gone,
            [.. missing[each.First].Select(copies => copies.Bookie).OfType<string>().Except(each.Gone)],
            missing[each.First].Sum(copies => copies.Entries)))];
    }
}

/// <summary>A run of entries on the same bookies, as <c>daybook ledgers show --json</c> shows it.</summary>
/// <param name="First">Its first entry.</param>
/// <param name="Bookies">The bookies that hold copies.</param>
/// <param name="Gone">Those of them that are not running.</param>
/// <param name="Lacking">Those that are registered, but lack entries or do not answer.</param>
/// <param name="MissingCopies">How many copies of entries cannot be read, on all of them together.</param>
internal sealed record FragmentReport(
    long First, IReadOnlyList<string> Bookies, IReadOnlyList<string> Gone, IReadOnlyList<string> Lacking, long MissingCopies);

/// <summary>A ledger, as <c>daybook ledgers list --json</c> shows it.</summary>
/// <param name="Partition">The partition whose journal it is part of.</param>
/// <param name="Ledger">Its id.</param>
/// <param name="First">The offset of its first record.</param>
/// <param name="Entries">How many entries are known to be confirmed.</param>
/// <param name="IsClosed">Whether its end is fixed.</param>
/// <param name="Bookies">The bookies that hold copies; null where it is in a folder or an under-store.</param>
/// <param name="Gone">Those of them that are not running.</param>
/// <param name="MissingCopies">How many copies of entries cannot be read; null where it is not on bookies.</param>
internal sealed record LedgerReport(
    int Partition, long Ledger, long First, long Entries, bool IsClosed, IReadOnlyList<string>? Bookies, IReadOnlyList<string>? Gone,
    long? MissingCopies);
