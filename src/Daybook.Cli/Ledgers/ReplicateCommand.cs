using System.CommandLine;
using System.Globalization;
using Daybook.BookKeeper;
using Daybook.Cli.Books;

namespace Daybook.Cli.Ledgers;

/// <summary><c>daybook ledgers replicate</c>: restores missing copies, on the bookies that lack them or in place of a lost one.</summary>
internal static class ReplicateCommand
{
    public static Command Create()
    {
        var place = new BookPlace();
        var bookie = new Argument<string?>("bookie")
        {
            Arity = ArgumentArity.ZeroOrOne,
            Description = "One bookie, as 'daybook ledgers list' shows it. If it is down, other bookies replace it permanently.",
        };
        var recover = new Option<bool>("--recover-open")
        {
            Description = "Close open ledgers that cannot be completed otherwise. Their partitions continue in new ledgers.",
        };
        var command = new Command("replicate", "Restore missing copies of entries. Exits with 1 if any remain.") { bookie, recover };
        var racks = new QuorumOptions();
        racks.AddRacksTo(command);
        place.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            var cluster = LedgerCommands.ClusterOf(place, words);
            var replication = racks.Choose(words, await cluster.ReadReplicationAsync(token).ConfigureAwait(false));
            await using var client = await BookKeeperClient.ConnectAsync(cluster.With(replication).Client, token).ConfigureAwait(false);
            var options = new ReplicationOptions { RecoverOpenLedgers = words.GetValue(recover) };
            BookieId? named = words.GetValue(bookie) is { } name ? new BookieId(name) : null;
            var (lines, isComplete) = named is { } lost && !client.Bookies.Any(each => each.Id == lost)
                ? Describe(await ReplaceAsync(client, lost, options, token).ConfigureAwait(false))
                : Describe(await client.RepairAsync(named, options, token).ConfigureAwait(false));
            foreach (var line in lines)
                await words.InvocationConfiguration.Output.WriteLineAsync(line).ConfigureAwait(false);
            return isComplete ? 0 : 1;
        });
        return command;
    }

    /// <summary>A bookie that was replaced already still has its cookie, so repeating the command succeeds.</summary>
    private static async Task<ReplicationReport> ReplaceAsync(
        BookKeeperClient client, BookieId lost, ReplicationOptions options, CancellationToken cancellationToken)
    {
        var done = await client.ReplicateAsync(lost, options, cancellationToken).ConfigureAwait(false);
        return done is not { Ledgers: 0, IsComplete: true } || await client.HasCookieAsync(lost, cancellationToken).ConfigureAwait(false)
            ? done
            : throw new DaybookException(ErrorCode.InvalidArgument,
                $"The cluster has no bookie '{lost}', and no ledger names it. 'daybook ledgers list' shows the bookies.");
    }

    private static (string[] Lines, bool IsComplete) Describe(ReplicationReport done) => (
    [
        string.Create(CultureInfo.InvariantCulture, $"{done.Ledgers:N0} ledgers used this bookie. {done.Entries:N0} entries were copied."),
        .. done.LeftToWriters.Select(ledger =>
            $"Ledger {ledger} is open. Its writer replaces the bookie with its next entry; --recover-open closes it now."),
        .. done.Failures.Select(Line),
    ], done.IsComplete);

    private static (string[] Lines, bool IsComplete) Describe(RepairReport done) => (
    [
        string.Create(CultureInfo.InvariantCulture, $"{done.Entries:N0} missing entries were copied, in {done.Ledgers:N0} ledgers."),
        .. done.LeftOpen.Select(ledger => $"Ledger {ledger} must be closed before it can be completed. Add --recover-open."),
        .. done.Failures.Select(Line),
        .. done.Failures.Where(each => each.Error.Error is BookKeeperError.BookieUnavailable or BookKeeperError.Timeout)
            .Select(each => each.Error.Bookie).OfType<BookieId>().Distinct().Select(bookie =>
                $"Bookie {bookie} does not respond. Start it. If it is lost, pass it to this command once its registration is gone."),
    ], done.IsComplete);

    private static string Line(ReplicationFailure failure) => $"Ledger {failure.Ledger}: {failure.Error.Message}";
}
