using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Cli.Progress;
using Daybook.Tiering;
using Daybook.Tiering.Progress;

namespace Daybook.Cli.Backups;

/// <summary><c>daybook promote</c>: moves a book from a folder to PostgreSQL or BookKeeper, or on from PostgreSQL.</summary>
internal static class PromoteCommand
{
    public static Command Create()
    {
        var from = new BookPlace { IsWritable = true, AcceptsDeleted = true };
        var to = new Option<string>("--to") { HelpName = "PLACE", Required = true,
            Description = $"The target: {PostgresAddress.Form} or zookeeper://HOST:PORT,…/ROOT." };
        var command = new Command("promote",
            "Move a book from a closed folder or from PostgreSQL to a larger store. It keeps its id and positions.") { to };
        var quorums = new QuorumOptions();
        quorums.AddTo(command);
        from.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            var (source, target) = (from.Find(words)!, from.Find(words, words.GetRequiredValue(to)));
            if (target is BookAddress.InFolder)
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"The target must be PostgreSQL or BookKeeper. Use --to {PostgresAddress.Form} or --to zookeeper://HOST:PORT.");
            await using var book = await from.OpenAsync(words, token).ConfigureAwait(false);
            await book.Stored.CountPartitionsAsync(token).ConfigureAwait(false); // empty stores would be given an id, and be moved
            target = await quorums.ApplyAsync(words, target, book.Stored.ReadReplicationAsync, token).ConfigureAwait(false);
            var reactions = await SinkProgress.ReadAsync(words, book, source, token).ConfigureAwait(false);
            var stored = book.Stored.Adopting(reactions, TimeProvider.System);
            var (keys, advice) = (source.OpenKeys()?.Store, await KeysAdvice.AfterMoveAsync(source, target, token).ConfigureAwait(false));
            await ProgressBar.RunAsync(words, "entries", () => Meter.EntriesOfAsync(book.Ledgers, null, token), async meter =>
            {
                await PromotionExtensions.PromoteClosedAsync(
                    stored with { Ledgers = new MeteredLedgers(book.Ledgers, meter) }, keys, target.Choose(), token).ConfigureAwait(false);
                return meter.Done;
            }).ConfigureAwait(false);
            await quorums.RecordAsync(words, target, token).ConfigureAwait(false);
            await words.InvocationConfiguration.Output
                .WriteLineAsync($"The book has moved. Open it with {target.Method} from now on.{advice}").ConfigureAwait(false);
        });
        return command;
    }
}
