using System.CommandLine;
using System.Globalization;
using Daybook.Cli.Reports;
using Daybook.Core.Operations;

namespace Daybook.Cli.Events;

/// <summary>Prints events one by one: a line each for people, or a line of JSON (<c>--json</c>).</summary>
internal sealed class EventLines
{
    public const string NoEvents = "No events found.";

    private readonly Option<bool> _json = new("--json") { Description = "Print each event as a line of JSON, as 'daybook export' does." };

    public void AddTo(Command command) => command.Options.Add(_json);

    /// <summary>Prints the events, or a note on standard error if there are none.</summary>
    /// <returns>How many there were.</returns>
    public async Task<long> WriteAsync(ParseResult words, IAsyncEnumerable<RecordedEvent> events, string ifEmpty = NoEvents)
    {
        var (written, output) = (0L, words.InvocationConfiguration.Output);
        await foreach (var recorded in events.ConfigureAwait(false))
        {
            var line = words.GetValue(_json) ? EncodingMark.AddTo(EventJson.Of(recorded).ToLine(), output) : Text(recorded);
            await output.WriteLineAsync(line).ConfigureAwait(false);
            written++;
        }
        if (written == 0)
            await words.InvocationConfiguration.Error.WriteLineAsync(ifEmpty).ConfigureAwait(false);
        return written;
    }

    private static string Text(RecordedEvent recorded) => string.Create(CultureInfo.InvariantCulture,
        $"{recorded.Metadata.Time.UtcDateTime:yyyy-MM-dd HH:mm:ss.ffffff'Z'}  {recorded.Stream}@{recorded.Version}  {recorded.Type} " +
        $" {BodyText.Of(recorded.Data.Span)}");
}
