using System.Globalization;
using Daybook.BookKeeper;
using Daybook.Bookie.CommandLine;

namespace Daybook.Bookie;

/// <summary>Restores the copies that a lost bookie held, and reports the result.</summary>
internal static class ReplicateCommand
{
    /// <summary>Runs once over all ledgers; another run continues where this one stopped.</summary>
    /// <returns>True when no ledger names the lost bookie any more, or when it is running again and has all its entries.</returns>
    /// <exception cref="BookKeeperException">The cluster cannot be reached, or its ledgers cannot be listed.</exception>
    public static async Task<bool> RunAsync(ReplicateArguments arguments, TextWriter output)
    {
        var options = new BookKeeperOptions(arguments.Security.ZooKeeper(arguments.ZooKeeper)) { LedgersRoot = arguments.LedgersRoot,
            Tls = arguments.Security.ForServers };
        var client = await BookKeeperClient.ConnectAsync(options).ConfigureAwait(false);
        await using (client.ConfigureAwait(false))
        {
            var how = new ReplicationOptions { RecoverOpenLedgers = arguments.RecoverOpen };
            var report = await client.ReplicateAsync(arguments.Lost, how).ConfigureAwait(false);
            // What no other bookie can take goes back to the bookie itself, if it has returned.
            var repair = !report.IsComplete && await client.IsRunningAsync(arguments.Lost).ConfigureAwait(false)
                ? await client.RepairAsync(arguments.Lost, how).ConfigureAwait(false) : null;
            foreach (var line in repair is null ? Lines(report) : Lines(report).Take(1).Concat(Lines(repair, arguments.Lost)))
                await output.WriteLineAsync(line).ConfigureAwait(false);
            return repair?.IsComplete ?? report.IsComplete;
        }
    }

    private static IEnumerable<string> Lines(RepairReport report, BookieId bookie)
    {
        yield return string.Create(CultureInfo.InvariantCulture,
            $"{bookie} is running and keeps its other ledgers: {report.Entries} missing entries in {report.Ledgers} ledgers were copied");
        foreach (var ledger in report.LeftOpen)
            yield return $"ledger {ledger} must be closed before it can be completed; use --recover-open";
        foreach (var failure in report.Failures)
            yield return Line(failure);
        yield return report.IsComplete ? $"{bookie} has all its entries" : "copies are still missing; run this again";
    }

    private static string Line(ReplicationFailure failure) =>
        $"ledger {failure.Ledger}{(failure.FirstEntry is { } first ? $", from entry {first}" : "")}: {failure.Error.Message}";

    private static IEnumerable<string> Lines(ReplicationReport report)
    {
        yield return string.Create(
            CultureInfo.InvariantCulture,
            $"{report.Ledgers} ledgers referred to {report.Lost}: {report.Entries} entries in {report.Fragments} fragments were copied");
        foreach (var ledger in report.LeftToWriters)
            yield return $"ledger {ledger} is open on it: its writer replaces it with its next append; if the writer is gone too, use " +
                "--recover-open";
        foreach (var failure in report.Failures)
            yield return Line(failure);
        yield return report.IsComplete
            ? $"no ledger refers to {report.Lost} any more"
            : $"{report.Lost} is still referenced; run this again";
    }
}
