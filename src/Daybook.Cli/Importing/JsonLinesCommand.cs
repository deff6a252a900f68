using System.CommandLine;
using System.Globalization;
using Daybook.Cli.Books;
using Daybook.Cli.Progress;

namespace Daybook.Cli.Importing;

/// <summary><c>daybook import jsonl</c> reads what <c>daybook export</c> writes.</summary>
internal static class JsonLinesCommand
{
    public static Command Create()
    {
        var from = new Option<string>("--from") { HelpName = "FILE", Required = true, Description = "The file from 'daybook export'." };
        var to = new Option<string>("--book")
        {
            HelpName = "PLACE", Required = true, Description = $"The book: {AddressSchemes.Stores}. It is created if it does not exist.",
        };
        var partitions = new Option<int?>("--partitions")
        {
            HelpName = "N", Description = "The partition count of a new book. Default: inferred from the file.",
        };
        var cluster = new ClusterOptions();
        var command = new Command("jsonl", "Import an export into a closed book. Run it again to resume.") { from, to, partitions };
        cluster.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            var address = cluster.Find(words, words.GetRequiredValue(to));
            using var file = ExportFile.Open(words.GetRequiredValue(from));
            var contents = ExportContents.Of(file, token);
            await using var book = await TargetBook.OpenAsync(address, words.GetValue(partitions) ?? contents.Partitions)
                .ConfigureAwait(false);
            contents.CheckPartitions(book.Book);
            var appended = await ProgressBar.RunAsync(words, "events", () => Task.FromResult(contents.Events),
                meter => new JsonLinesImport(file, contents.Tags.WithCopies, book).RunAsync(meter, token)).ConfigureAwait(false);
            await words.InvocationConfiguration.Output.WriteLineAsync(string.Create(CultureInfo.InvariantCulture,
                $"The file has {contents.Events:N0} events in {contents.Streams:N0} streams. Imported {appended:N0}; the book already " +
                $"had {contents.Events - appended:N0}. It has {book.Book.Partitions.Count} partitions.")).ConfigureAwait(false);
        });
        return command;
    }
}
