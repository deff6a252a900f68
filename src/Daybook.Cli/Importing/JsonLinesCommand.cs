using System.CommandLine;
using System.Globalization;
using Daybook.Cli.Books;
using Daybook.Cli.Progress;

namespace Daybook.Cli.Importing;

/// <summary><c>daybook import jsonl</c> reads what <c>daybook export</c> writes.</summary>
internal static class JsonLinesCommand
{
    private const string NoShapes = "Warning: The file has no shapes, which an export of 0.3.0 or later has on its first line. " +
        "Open the book first with the release of your application that wrote the events, so that later releases are checked.";

    private const string MixedShapes = "Warning: The book had events and shapes of its own, and the file's shapes count as newer. " +
        "A release that would misread the imported events may only log a warning when it opens the book.";

    public static Command Create()
    {
        var from = new Option<string>("--from") { HelpName = "FILE", Required = true, Description = "The file from 'daybook export'." };
        var to = new Option<string>("--book")
        {
            HelpName = "PLACE", Required = true, Description = $"The book: {AddressSchemes.Stores}. It is created if it does not exist.",
        };
        var partitions = new Option<int?>("--partitions")
        {
            HelpName = "N", Description = "The partition count of a new book. Default: that of the exported book.",
        };
        var placement = BookLayout.PlacementOption("that of the exported book");
        var partial = new Option<bool>("--allow-partial")
        {
            Description = "Import transactions of which the file has only some events. Readers will take them for whole ones.",
        };
        var cluster = new ClusterOptions();
        var command = new Command("jsonl", "Import an export into a closed book. Run it again to resume.")
        {
            from, to, partitions, placement, partial,
        };
        cluster.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            var address = cluster.Find(words, words.GetRequiredValue(to));
            using var file = new ExportFile(LineFile.Open(words.GetRequiredValue(from)));
            using var contents = new ExportContents(file);
            await ProgressLines.RunAsync(words.InvocationConfiguration.Error, "events checked", count: null,
                meter => contents.ReadAsync(words.GetValue(partial), meter, token)).ConfigureAwait(false);
            var layout = new BookLayout(
                words.GetValue(partitions) ?? contents.Layout.Partitions, words.GetValue(placement) ?? contents.Layout.Placement);
            await RunAsync(file, contents, address, layout, words, token).ConfigureAwait(false);
        });
        return command;
    }

    private static async Task RunAsync(
        ExportFile file, ExportContents contents, BookAddress.Stored address, BookLayout layoutIfNew, ParseResult words,
        CancellationToken cancellationToken)
    {
        var existing = await TargetBook.ReadLayoutAsync(address).ConfigureAwait(false);
        var (layout, console) = (existing ?? layoutIfNew, words.InvocationConfiguration);
        var builder = layout.ApplyTo(address.Choose());
        builder.Setup.Options.Validate();
        contents.CheckLayout(layout);
        await using var book = await builder.Setup.OpenForImportAsync(cancellationToken).ConfigureAwait(false);
        using var import = new JsonLinesImport(file, contents, book, layout);
        if (existing is not null)
            await ProgressLines.RunAsync(console.Error, "events compared", count: null,
                meter => import.CompareAsync(meter, cancellationToken)).ConfigureAwait(false);
        var (appended, hasMixedShapes) = await ProgressBar.RunAsync(words, "events", () => Task.FromResult(contents.Events),
            meter => import.RunAsync(meter, cancellationToken)).ConfigureAwait(false);
        if (hasMixedShapes || (appended > 0 && contents.Records.Count == 0))
            await console.Error.WriteLineAsync(hasMixedShapes ? MixedShapes : NoShapes).ConfigureAwait(false);
        await console.Output.WriteLineAsync(string.Create(CultureInfo.InvariantCulture,
            $"The file has {contents.Events:N0} events in {contents.Streams:N0} streams. Imported {appended:N0}; the book already " +
            $"had {contents.Events - appended:N0}. It has {layout}.")).ConfigureAwait(false);
    }
}
