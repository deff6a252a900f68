using System.CommandLine;
using System.Globalization;
using System.Text;
using Daybook.Cli.Keys;
using Daybook.Cli.Progress;
using Daybook.Cli.Reports;
using Daybook.Cli.Views;
using Daybook.Core.Operations;

namespace Daybook.Cli.Events;

/// <summary><c>daybook export</c> writes the events of a book as lines of JSON, for other programs and <c>daybook import</c>.</summary>
internal sealed class ExportCommand
{
    private const string NeedsKeys = "Warning: The events have encrypted personal data, which cannot be read without its keys. " +
        "Add --keys FILE to export them, or use 'daybook keys copy' with --tenant.";

    private static readonly UTF8Encoding s_utf8 = new(encoderShouldEmitUTF8Identifier: false);

    private readonly ViewedPlace _place;
    private readonly EventQuery _query = new();
    private readonly KeysFile _keys = new("Copy the keys of personal data into this file; with --tenant, only that tenant's.");
    private readonly Option<string?> _to = new("--to") { HelpName = "FILE", Description = "The output file. Default: standard output." };
    private readonly Option<bool> _copies = new("--copies")
    {
        Description = "Write a tagged event once for each of its streams, and the claims of unique values. Use it for an import. " +
            "--tenant implies it.",
    };

    private readonly Option<bool> _dropPending = new("--drop-pending")
    {
        Description = "Export a whole book even if it has unhandled events, dead letters or failed timers, which an import drops.",
    };

    private ExportCommand(Func<string, string?> variable) => _place = new ViewedPlace(variable);

    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable)
    {
        var export = new ExportCommand(variable);
        var command = new Command("export", "Export events as JSON lines, partition by partition, each stream in order.")
        {
            export._to, export._copies, export._dropPending,
        };
        export._keys.AddTo(command);
        export._query.AddTo(command);
        export._place.AddTo(command);
        command.SetAction(export.RunAsync);
        return command;
    }

    private async Task RunAsync(ParseResult words, CancellationToken cancellationToken)
    {
        var (console, matches, hasPersonalData) = (words.InvocationConfiguration, _query.Of(words), false);
        await using var book = await _query.OpenAsync(_place, words, cancellationToken).ConfigureAwait(false);
        if (_query.SelectsAll(words) && !words.GetValue(_dropPending)
            && await book.FindPendingWorkAsync(cancellationToken).ConfigureAwait(false) is [_, ..] pending)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The book has work that an import would drop: {string.Join("; ", pending)}. Run the application until that is done, " +
                "replay or drop dead letters, and retry or skip failed timers. To export without that work, add --drop-pending.");
        var copyKeys = !_keys.IsGiven(words) ? null : await _keys
            .PrepareExportAsync(words, _place.OpenKeys(words), _query.Tenant.Filter(words), cancellationToken).ConfigureAwait(false);
        var lines = await book.OpenExportAsync(words.GetValue(_copies), Matches, _query.Only(words),
            text => console.Error.WriteLine($"Warning: {text}"), cancellationToken, _query.Before(words)).ConfigureAwait(false);
        await WriteAsync(lines, words.GetValue(_to), console).ConfigureAwait(false);
        if (copyKeys is not null)
            await copyKeys(hasPersonalData).ConfigureAwait(false);
        else if (hasPersonalData && book.OnlyTenant is not null)
            await console.Error.WriteLineAsync(NeedsKeys).ConfigureAwait(false);

        bool Matches(RecordedEvent recorded)
        {
            var isWanted = matches(recorded);
            hasPersonalData = hasPersonalData || (isWanted && EventJson.HasPersonalData(recorded));
            return isWanted;
        }
    }

    /// <summary>The file is created with the first line, so an export that fails before that keeps an earlier one.</summary>
    private static async Task WriteAsync(IAsyncEnumerable<string> events, string? file, InvocationConfiguration console)
    {
        if (file is null)
        {
            var output = LineWriter.KeepingLayout(console.Output);
            var marked = events.Select(line => EncodingMark.AddTo(line, console.Output));
            if (await WriteAsync(marked, () => output, console.Error).ConfigureAwait(false) == 0)
                await console.Error.WriteLineAsync(EventLines.NoEvents).ConfigureAwait(false);
            return;
        }
        var lines = new Lazy<StreamWriter>(() => new StreamWriter(file, append: false, s_utf8));
        try
        {
            var written = await WriteAsync(events, () => lines.Value, console.Error).ConfigureAwait(false);
            await lines.Value.FlushAsync().ConfigureAwait(false);
            await console.Output.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"Wrote {written:N0} events to '{file}'."))
                .ConfigureAwait(false);
        }
        finally
        {
            if (lines.IsValueCreated)
                await lines.Value.DisposeAsync().ConfigureAwait(false);
        }
    }

    private static Task<long> WriteAsync(IAsyncEnumerable<string> events, Func<TextWriter> lines, TextWriter progress) =>
        ProgressLines.RunAsync(progress, "events", events, async counted =>
        {
            var written = 0L;
            await foreach (var line in counted.ConfigureAwait(false))
            {
                await lines().WriteAsync($"{line}\n").ConfigureAwait(false);
                written++;
            }
            return written;
        });
}
