using System.CommandLine;
using System.Globalization;
using Daybook.Cli.Books;
using Daybook.Cli.Progress;
using Daybook.Cli.Projections;
using Daybook.Core.Log;
using Daybook.Postgres;
using Daybook.Reactions;
using Daybook.Scheduling;
using Daybook.Tiering;
using Daybook.Tiering.Progress;

namespace Daybook.Cli.Backups;

/// <summary><c>daybook repartition</c>: changes the partition count or the placement rule of a closed book in a folder, or of one on a
/// server while it is used.</summary>
internal static class RepartitionCommand
{
    public static Command Create(Func<string, string?> variable)
    {
        var from = new BookPlace { IsWritable = true, AcceptsDeleted = true };
        var to = new Option<string>("--to") { HelpName = "PLACE", Required = true,
            Description = $"The location of the new book: {AddressSchemes.Stores}." };
        var partitions = new Option<int?>("--partitions") { HelpName = "NUMBER",
            Description = "The partition count of the new book. Default: the current count." };
        var placement = BookLayout.PlacementOption("the current rule");
        var unmatched = BookLayout.UnmatchedOption();
        var repeats = new Option<bool>("--allow-repeats")
        {
            Description = "Go ahead although reactions, outlets or subscriptions are behind. They then get some events again.",
        };
        var database = new ReadModelOptions(variable);
        var command = new Command("repartition",
            "Replace a book with a copy that has a different partition count or placement rule. If it is interrupted, run it again.")
        {
            to, partitions, placement, unmatched, repeats, database.Connection, database.Schema,
        };
        var quorums = new QuorumOptions();
        quorums.AddTo(command);
        from.AddTo(command);
        command.Validators.Add(result =>
        {
            if (result.GetResult(partitions) is null && result.GetResult(placement) is null)
                result.AddError("Specify --partitions, --placement or both.");
        });
        command.SetAction(async (words, token) =>
        {
            var (place, output) = (words.GetRequiredValue(to), words.InvocationConfiguration.Output);
            var (source, address) = (from.Find(words)!, from.Find(words, place));
            await using var book = await from.OpenAsync(words, token).ConfigureAwait(false);
            var layout = await BookLayout.ReadAsync(book.Coordinator, token).ConfigureAwait(false) ?? throw StoredBook.Missing();
            var (count, rule) = (words.GetValue(partitions) ?? layout.Partitions, words.GetValue(placement) ?? layout.Placement);
            address = await quorums.ApplyAsync(words, address, book.Stored.ReadReplicationAsync, token).ConfigureAwait(false);
            var readModels = database.Find(words);
            var inFolder = readModels is null
                ? await SinkProgress.ReadAsync(words, book, source, token).ConfigureAwait(false)
                : [];
            var (keys, advice) = (source.OpenKeys()?.Store, await KeysAdvice.AfterMoveAsync(source, address, token).ConfigureAwait(false));
            await ProgressBar.RunAsync(words, "entries", () => Meter.EntriesOfAsync(book.Ledgers, null, token), async meter =>
            {
                var target = address.Choose().UsePlacement(rule, words.GetValue(unmatched));
                await RepartitionExtensions.RepartitionAsync(
                    new MeteredLedgers(book.Ledgers, meter), book.Coordinator, keys,
                    words.GetValue(repeats) ? target.AllowRepeatedEvents() : target, count, InSinkAsync,
                    ProgressBar.IsShown(words) ? null : new Tenths(output), token, inSink: InSinkAsync).ConfigureAwait(false);
                return meter.Done;

                Task<IReadOnlyList<ReactionProgress>> InSinkAsync() =>
                    readModels is null ? Task.FromResult(inFolder) : ReactionsAsync(book, readModels, token);
            }).ConfigureAwait(false);
            await quorums.RecordAsync(words, address, token).ConfigureAwait(false);
            var withRule = rule.IsSpread ? "" : $" and UsePlacement(PlacementRule.Parse(\"{rule}\"))";
            await output.WriteLineAsync(string.Create(CultureInfo.InvariantCulture,
                $"The book has moved to '{Passwords.Hide(place)}'. Open it there with Partitions set to {count}{withRule}.{advice}"))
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
