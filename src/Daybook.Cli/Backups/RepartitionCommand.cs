using System.CommandLine;
using System.Globalization;
using Daybook.Cli.Books;
using Daybook.Cli.Progress;
using Daybook.Cli.Projections;
using Daybook.Postgres;
using Daybook.Reactions;
using Daybook.Scheduling;
using Daybook.Tiering;
using Daybook.Tiering.Progress;

namespace Daybook.Cli.Backups;

/// <summary><c>daybook repartition</c>: makes a book with another number of partitions of a closed one in a folder,
/// or of one on a server while it is used.</summary>
internal static class RepartitionCommand
{
    public static Command Create(Func<string, string?> variable)
    {
        var from = new BookPlace { IsWritable = true };
        var to = new Option<string>("--to") { HelpName = "PLACE", Required = true,
            Description = $"The location of the new book: {AddressSchemes.Stores}." };
        var partitions = new Option<int>("--partitions") { HelpName = "NUMBER", Required = true,
            Description = "The partition count of the new book." };
        var database = new ReadModelOptions(variable);
        var command = new Command("repartition",
            "Replace a book with a copy that has a different partition count. If it is interrupted, run it again.")
        {
            to, partitions, database.Connection, database.Schema,
        };
        from.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            var (place, count, output) = (words.GetRequiredValue(to), words.GetRequiredValue(partitions),
                words.InvocationConfiguration.Output);
            var (source, address) = (from.Find(words)!, from.Find(words, place));
            await using var book = await from.OpenAsync(words, token).ConfigureAwait(false);
            var readModels = database.Find(words);
            var inFolder = readModels is null
                ? await SinkProgress.ReadAsync(words, book, source, token).ConfigureAwait(false)
                : [];
            var (keys, advice) = (source.OpenKeys()?.Store, await KeysAdvice.AfterMoveAsync(source, address, token).ConfigureAwait(false));
            await ProgressBar.RunAsync(words, "entries", () => Meter.EntriesOfAsync(book.Ledgers, null, token), async meter =>
            {
                await RepartitionExtensions.RepartitionAsync(
                    new MeteredLedgers(book.Ledgers, meter), book.Coordinator, keys, address.Choose(), count,
                    () => readModels is null ? Task.FromResult(inFolder) : ReactionsAsync(book, readModels, token),
                    ProgressBar.IsShown(words) ? null : new Tenths(output), token).ConfigureAwait(false);
                return meter.Done;
            }).ConfigureAwait(false);
            await output.WriteLineAsync(string.Create(CultureInfo.InvariantCulture,
                $"The book has moved to '{Passwords.Hide(place)}'. Open it there with Partitions set to {count}.{advice}"))
                .ConfigureAwait(false);
        });
        return command;
    }

    /// <summary>How far the reactions are, as their processes have recorded it in PostgreSQL.</summary>
    private static async Task<IReadOnlyList<ReactionProgress>> ReactionsAsync(AttachedBook book, PostgresProjectionOptions readModels,
        CancellationToken cancellationToken)
    {
        await using var sink = new PostgresProjections(readModels);
        sink.Bind((await book.Stored.IdentifyAsync(Scheduler.ThreadPool, cancellationToken).ConfigureAwait(false)).Id);
        return await sink.ReadProgressAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Writes a line for each tenth.</summary>
    private sealed class Tenths(TextWriter output) : IProgress<RepartitionProgress>
    {
        private long _written = -1;

        public void Report(RepartitionProgress value)
        {
            var tenth = value.Total == 0 ? 10 : 10 * value.Records / value.Total;
            if (tenth <= _written)
                return;
            _written = tenth;
            output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{value.Records:N0} of {value.Total:N0} records copied."));
        }
    }
}
