using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Cli.Progress;
using Daybook.Tiering;

namespace Daybook.Cli.Backups;

/// <summary><c>daybook promote</c>: moves a book that no process has open from its folder to ZooKeeper and BookKeeper.</summary>
internal static class PromoteCommand
{
    public static Command Create()
    {
        var (data, under) = (BookOption.Create(), UnderPlace.Option());
        var to = new Option<string>("--to") { HelpName = "PLACE", Required = true,
            Description = "Where it goes: zookeeper://HOST:PORT,…/ROOT, with the servers and the root that UseBookKeeper takes." };
        var command = new Command("promote", "Move a closed book from its folder to bookies, where it goes on as the same book.") { data,
            under, to };
        var cluster = new ClusterOptions();
        cluster.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            if (BookAddress.Parse(words.GetRequiredValue(to)) is not BookAddress.OnCluster)
                throw new DaybookException(ErrorCode.InvalidArgument,
                    "A book moves to bookies. Name their ZooKeeper servers by --to zookeeper://HOST:PORT.");
            var place = cluster.Find(words, words.GetRequiredValue(to));
            var folder = new BookAddress.InFolder(Path.GetFullPath(words.GetRequiredValue(data)));
            await using var closed = await AttachedBook.OpenWritableAsync(folder, token).ConfigureAwait(false);
            var book = await closed.WithTiersAsync(words.GetValue(under), token).ConfigureAwait(false);
            var reactions = await SinkProgress.ReadAsync(words, book, folder, token).ConfigureAwait(false);
            var stored = book.Stored.Adopting(reactions, TimeProvider.System);
            await ProgressBar.RunAsync(words, "entries", () => Meter.EntriesOfAsync(book.Ledgers, null, token), async meter =>
            {
                await PromotionExtensions.PromoteClosedAsync(
                    stored with { Ledgers = new MeteredLedgers(book.Ledgers, meter) }, place.Choose(), token).ConfigureAwait(false);
                return meter.Done;
            }).ConfigureAwait(false);
            await words.InvocationConfiguration.Output.WriteLineAsync("The book has moved. Open it with UseBookKeeper from now on.")
                .ConfigureAwait(false);
        });
        return command;
    }
}
