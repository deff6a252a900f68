using System.CommandLine;
using System.Globalization;
using System.Text;
using Daybook.Cli.Progress;
using Daybook.Cli.Reports;
using Daybook.Cli.Views;
using Daybook.Core.Operations;

namespace Daybook.Cli.Events;

/// <summary><c>daybook export</c> writes the events of a book as lines of JSON, for other programs and <c>daybook import</c>.</summary>
internal static class ExportCommand
{
    private static readonly UTF8Encoding s_utf8 = new(encoderShouldEmitUTF8Identifier: false);

    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable)
    {
        var (place, query) = (new ViewedPlace(variable), new EventQuery());
        var to = new Option<string?>("--to") { HelpName = "FILE", Description = "The output file. Default: standard output." };
        var copies = new Option<bool>("--copies")
        {
            Description = "Write a tagged event once for each of its streams, and the claims of unique values. Use it for an import.",
        };
        var command = new Command("export",
            "Export events as JSON lines, partition by partition, each stream in order.") { to, copies };
        query.AddTo(command);
        place.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            await using var book = await place.OpenAsync(words, token).ConfigureAwait(false);
            var (withCopies, console) = (words.GetValue(copies), words.InvocationConfiguration);
            var lines = await book.OpenExportAsync(
                withCopies, query.Of(words), query.Only(words), text => console.Error.WriteLine($"Warning: {text}"), token)
                .ConfigureAwait(false);
            await CheckWholeAsync(book, withCopies, console.Error, token).ConfigureAwait(false);
            await RunAsync(lines, words.GetValue(to), console).ConfigureAwait(false);
        });
        return command;
    }

    /// <summary>A book can close before every partition has recorded its part of an accepted transaction. An export for an import fails
    /// then, and any other warns.</summary>
    private static async Task CheckWholeAsync(BookOperations book, bool isRequired, TextWriter errors, CancellationToken cancellationToken)
    {
        var open = await book.QueryAsync<TransactionsReport>(cancellationToken).ConfigureAwait(false);
        if (open.Transactions.FirstOrDefault(each => each.IsCommitted != false) is not { } partial)
            return;
        var problem = $"Partition {partial.Partition} has not recorded its part of transaction {partial.Transaction} yet, so an export " +
            "lacks events. Start the application, stop it once it is idle, and export again.";
        if (isRequired)
            throw new DaybookException(ErrorCode.InvalidArgument, problem);
        await errors.WriteLineAsync($"Warning: {problem}").ConfigureAwait(false);
    }

    private static async Task RunAsync(IAsyncEnumerable<string> events, string? file, InvocationConfiguration console)
    {
        if (file is null)
        {
            if (await WriteAsync(events, LineWriter.KeepingLayout(console.Output), console.Error).ConfigureAwait(false) == 0)
                await console.Error.WriteLineAsync(EventLines.NoEvents).ConfigureAwait(false);
            return;
        }
        await using var lines = new StreamWriter(file, append: false, s_utf8);
        var written = await WriteAsync(events, lines, console.Error).ConfigureAwait(false);
        await console.Output.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"Wrote {written:N0} events to '{file}'."))
            .ConfigureAwait(false);
    }

    private static Task<long> WriteAsync(IAsyncEnumerable<string> events, TextWriter lines, TextWriter progress) =>
        ProgressLines.RunAsync(progress, "events", events, counted => WriteAsync(counted, lines));

    private static async Task<long> WriteAsync(IAsyncEnumerable<string> events, TextWriter lines)
    {
        var written = 0L;
        await foreach (var line in events.ConfigureAwait(false))
        {
            await lines.WriteAsync($"{line}\n").ConfigureAwait(false);
            written++;
        }
        return written;
    }
}
