using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Cli.Reports;
using Daybook.Cli.Views;

namespace Daybook.Cli.Status;

/// <summary><c>daybook leases</c>: who holds the lease of each partition. It reads no ledger, so it also answers while the store does
/// not.</summary>
internal static class LeaseCommands
{
    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable)
    {
        var place = new ViewedPlace(variable);
        var report = new Report<LeaseRow>(
            ("partition", each => each.Partition), ("epoch", each => each.Epoch), ("owner", each => each.Owner));
        var list = new Command("list", "Show the owner and epoch of each partition. Exits with 1 if one has no owner.");
        report.AddTo(list);
        list.Runs(place, async (book, words, token) =>
        {
            var partitions = await book.PartitionsAsync(withJournals: false, token).ConfigureAwait(false);
            var leases = partitions.Select(each => new LeaseRow(each.Partition, each.Owner, each.Epoch)).ToList();
            await report.WriteAsync(words, leases).ConfigureAwait(false);
            return leases.All(lease => lease.Owner is not null) ? 0 : 1;
        }, readsAll: false);
        return new Command("leases", "Show partition leases.") { list };
    }

    private sealed record LeaseRow(int Partition, string? Owner, long? Epoch);
}
