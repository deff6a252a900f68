using System.CommandLine;
using System.Globalization;
using Daybook.Cli.Books;
using Daybook.Cli.Keys;
using Daybook.Cli.Progress;
using Daybook.Core.Log;
using Daybook.Core.Operations;

namespace Daybook.Cli.Importing;

/// <summary><c>daybook import jsonl</c> reads what <c>daybook export</c> writes.</summary>
internal sealed class JsonLinesCommand
{
    private const string NoShapes = "Warning: The file has no shapes, which an export of 0.3.0 or later has on its first line. " +
        "Open the book first with the release of your application that wrote the events, so that later releases are checked.";

    private const string MixedShapes = "Warning: The book had events and shapes of its own, and the file's shapes count as newer. " +
        "A release that would misread the imported events may only log a warning when it opens the book.";

    private const string Reacts = "Warning: The file has events outside any tenant's scope, so the book's reactions and outlets will " +
        "handle all imported events as new ones.";

    private const string Incomplete = "Warning: Some events of the file's streams had expired or were truncated. Their states and " +
        "versions are kept, but the book's projections will be reported as incomplete until you run 'daybook projections accept'.";

    private readonly Option<string> _from = new("--from")
    {
        HelpName = "FILE", Required = true, Description = "The file from 'daybook export'.",
    };
    private readonly Option<string> _to = new("--book")
    {
        HelpName = "PLACE", Required = true, Description = $"The book: {AddressSchemes.Stores}. It is created if it does not exist.",
    };
    private readonly Option<int?> _partitions = new("--partitions")
    {
        HelpName = "N", Description = "The partition count of a new book. Default: that of the exported book.",
    };
    private readonly Option<PlacementRule?> _placement = BookLayout.PlacementOption("that of the exported book");
    private readonly Option<bool> _unmatched = BookLayout.UnmatchedOption();
    private readonly Option<bool> _partial = new("--allow-partial")
    {
        Description = "Import transactions of which the file has only some events. Readers will take them for whole ones.",
    };
    private readonly KeysFile _keys = new("The keys of personal data from 'daybook export'. They go into the book's default key store.");
    private readonly QuorumOptions _quorums = new();
    private readonly ClusterOptions _cluster = new();

    public static Command Create()
    {
        var import = new JsonLinesCommand();
        var command = new Command("jsonl", "Import an export into a closed book. Run it again to resume.")
        {
            import._from, import._to, import._partitions, import._placement, import._unmatched, import._partial,
        };
        import._keys.AddTo(command);
        import._quorums.AddTo(command);
        import._cluster.AddTo(command);
        command.SetAction(import.RunAsync);
        return command;
    }

    private async Task RunAsync(ParseResult words, CancellationToken cancellationToken)
    {
        var (address, errors) = (_cluster.Find(words, words.GetRequiredValue(_to)), words.InvocationConfiguration.Error);
        var copyKeys = _keys.PrepareImport(words, address, cancellationToken);
        using var file = new ExportFile(LineFile.Open(words.GetRequiredValue(_from)));
        using var contents = new ExportContents(file);
        await ProgressLines.RunAsync(errors, "events checked", count: null,
            meter => contents.ReadAsync(words.GetValue(_partial), meter, cancellationToken)).ConfigureAwait(false);
        if (file.Times.FirstWithoutOffset is { } bare)
            await errors.WriteLineAsync($"Warning: Times without an offset, such as '{bare}', are read as UTC.").ConfigureAwait(false);
        var existing = await TargetBook.ReadLayoutAsync(address).ConfigureAwait(false);
        existing?.ExpectPlacement(words.GetValue(_placement));
        if (existing is null && words.GetValue(_placement) is { } rule && !words.GetValue(_unmatched))
            await StoredBook.CheckPlacementAsync(contents.Layout.Placement, rule,
                file.Read(null, cancellationToken).Select(line => line.Event.Stream).ToAsyncEnumerable()).ConfigureAwait(false);
        var layout = existing ?? new BookLayout(
            words.GetValue(_partitions) ?? contents.Layout.Partitions, words.GetValue(_placement) ?? contents.Layout.Placement);
        address = await _quorums.ApplyAsync(words, address, read: null, cancellationToken).ConfigureAwait(false);
        await using var book = await OpenAsync(address, layout, contents, cancellationToken).ConfigureAwait(false);
        await _quorums.RecordAsync(words, address, cancellationToken).ConfigureAwait(false);
        var hasReactions = await book.HasReactionsAsync(cancellationToken).ConfigureAwait(false);
        using var import = new JsonLinesImport(file, contents, book, layout) { AsHistory = hasReactions && contents.HasOnlyTenants };
        if (existing is not null)
            await ProgressLines.RunAsync(errors, "events compared", count: null,
                meter => import.CompareAsync(meter, cancellationToken)).ConfigureAwait(false);
        if (!import.CopiesOwnStreams)
            contents.Own.RequireReadable(contents.Layout);
        await (copyKeys?.Invoke() ?? Task.CompletedTask).ConfigureAwait(false);
        await BookOperations.RepeatChecksAsync(book, ofKeys: contents.HasPersonalData && copyKeys is null, cancellationToken)
            .ConfigureAwait(false);
        if (await AppendAsync(import, contents, layout, words, cancellationToken).ConfigureAwait(false) > 0
            && hasReactions && !import.AsHistory)
            await errors.WriteLineAsync(Reacts).ConfigureAwait(false);
    }

    /// <summary>Creates no book for a file that does not fit.</summary>
    private static ValueTask<StoredBook> OpenAsync(
        BookAddress.Stored address, BookLayout layout, ExportContents contents, CancellationToken cancellationToken)
    {
        var builder = layout.ApplyTo(address.Choose());
        builder.Setup.Options.Validate();
        if (!contents.Own.Fit(layout, contents.Layout))
            contents.Own.RequireReadable(contents.Layout);
        return builder.Setup.OpenForImportAsync(cancellationToken);
    }

    /// <returns>How many events were appended.</returns>
    private static async Task<long> AppendAsync(
        JsonLinesImport import, ExportContents contents, BookLayout layout, ParseResult words, CancellationToken cancellationToken)
    {
        var console = words.InvocationConfiguration;
        var (appended, hasMixedShapes) = await ProgressBar.RunAsync(words, "events", () => Task.FromResult(contents.Events),
            meter => import.RunAsync(meter, cancellationToken)).ConfigureAwait(false);
        if (hasMixedShapes || (appended > 0 && contents.Records.Count == 0))
            await console.Error.WriteLineAsync(hasMixedShapes ? MixedShapes : NoShapes).ConfigureAwait(false);
        if (contents.DeletedEvents > 0)
            await console.Error.WriteLineAsync(Incomplete).ConfigureAwait(false);
        var (events, streams) = import.CopiesOwnStreams ? (contents.Events, contents.Streams)
            : (contents.Events - contents.Own.Events, contents.Streams - contents.Own.Streams);
        await console.Output.WriteLineAsync(string.Create(CultureInfo.InvariantCulture,
            $"The file has {Plural.Of(events, "event")} in {Plural.Of(streams, "stream")}. Imported {appended:N0}; the book already " +
            $"had {events - appended:N0}. It has {layout}.")).ConfigureAwait(false);
        return appended;
    }
}
