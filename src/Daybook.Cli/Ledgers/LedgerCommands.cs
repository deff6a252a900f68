using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Cli.Reports;
using Daybook.Core.Operations;

namespace Daybook.Cli.Ledgers;

/// <summary><c>daybook ledgers</c>: the ledgers of a book with the bookies that hold them,
/// and the copies that are missing.</summary>
internal static class LedgerCommands
{
    public static Command Create() =>
        new("ledgers", "Inspect ledgers and restore missing copies.") { List(), Show(), ReplicateCommand.Create() };

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book is not on a cluster.</exception>
    public static BookAddress.OnCluster ClusterOf(BookPlace place, ParseResult words) => place.Find(words) as BookAddress.OnCluster
        ?? throw new DaybookException(ErrorCode.InvalidArgument,
            "This command needs a book in BookKeeper. Specify it as zookeeper://HOST:PORT/ROOT.");

    private static Command List()
    {
        var place = new BookPlace();
        var report = new Report<LedgerRow>(
            ("partition", each => each.Partition), ("ledger", each => $"{each.Ledger}"), ("first record", each => each.First),
            ("entries", each => each.Entries),
            ("state", each => each.IsClosed ? "closed" : "open"),
            ("bookies", each => each.Bookies is { } bookies ? string.Join(", ", bookies) : null),
            ("gone", each => each.Gone is { Count: > 0 } gone ? string.Join(", ", gone) : null),
            ("missing copies", each => each.MissingCopies));
        var command = new Command("list", "List the ledgers. Exits with 1 if a bookie is down or copies are missing.");
        report.AddTo(command);
        return command.Runs(place, async (book, words, token) =>
        {
            var found = new List<LedgerRow>();
            await foreach (var ledger in LedgerReport.ReadAllAsync(book.Stored, token).ConfigureAwait(false))
                found.Add(LedgerRow.Of(ledger, await book.Ledgers.OpenAsync(ledger.Ledger, token).ConfigureAwait(false)));
            await report.WriteAsync(words, found, "No ledgers found.").ConfigureAwait(false);
            return found.Exists(each => each.Gone is { Count: > 0 } || each.MissingCopies > 0) ? 1 : 0;
        });
    }

    private static Command Show()
    {
        var place = new BookPlace();
        var ledger = new Argument<long>("ledger") { Description = "The ledger id, as 'daybook ledgers list' shows it." };
        var report = new Report<FragmentRow>(
            ("first entry", each => each.First), ("bookies", each => string.Join(", ", each.Bookies)),
            ("gone", each => each.Gone.Count > 0 ? string.Join(", ", each.Gone) : null),
            ("lacking", each => each.Lacking.Count > 0 ? string.Join(", ", each.Lacking) : null),
            ("missing copies", each => each.MissingCopies));
        var command = new Command("show", "Show which bookies store a ledger's entries. Exits with 1 if copies are missing.") { ledger };
        place.AddTo(command);
        report.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            await using var stores = await ClusterOf(place, words).Choose().Setup.OpenStoresAsync(token).ConfigureAwait(false);
            var id = new LedgerId(words.GetValue(ledger));
            var fragments = FragmentRow.AllOf(await LedgerReport.ReadAsync(stores, id, readsAll: true, token).ConfigureAwait(false));
            if (fragments.Count == 0)
                throw new DaybookException(ErrorCode.InvalidArgument, $"There is no ledger {id} on these bookies.");
            await report.WriteAsync(words, fragments).ConfigureAwait(false);
            return fragments.Exists(each => each.Gone.Count > 0 || each.MissingCopies > 0) ? 1 : 0;
        });
        return command;
    }
}
