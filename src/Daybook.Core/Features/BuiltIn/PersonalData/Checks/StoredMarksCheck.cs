using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Rpc;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>
/// Reports the events that were stored while a mark had no effect. It reads the book once for each set of indirect marks and derived
/// members. Later starts read only the streams that had plain values.
/// </summary>
internal sealed partial class StoredMarksCheck(CheckedBook book, ILogger logger) : IOpeningCheck
{
    private const int MostLogged = 20;

    /// <summary>JSON may take six bytes for a character of a name, and a record has 64 KiB.</summary>
    private const int ListedCharacters = 6000;

    private const string Repair = "Admin.FindUnprotectedEventsAsync lists them. Record each value that is still needed in a new event, " +
        "redact the listed fields with Admin.RedactAsync, and restart";

    public string? InputOf(BookModel model) => string.Join(' ', model.Codec.Personal.Types
        .SelectMany(type => type.Members.Where(member => !member.IsDirect).Select(member => $"{type.Name}/{member.Name}"))
        .Order(StringComparer.Ordinal)) is { Length: > 0 } marks ? marks : null;

    /// <summary>Reads all events, and returns those with personal data in plain text.</summary>
    public static IAsyncEnumerable<UnprotectedEvent> FindAsync(CheckedBook book, CancellationToken cancellationToken) =>
        Unprotected(book.Models.Now, book.EventsAsync(cancellationToken));

    public async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        var model = book.Models.Now;
        if (InputOf(model) is not { } input)
            return true;
        var coordinator = await book.CoordinatorAsync(cancellationToken).ConfigureAwait(false);
        var marks = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"False {input}")), 0, 8); // as stored by 0.4.0 on
        var record = await CheckRecords.Marks.ReadAsync(coordinator, cancellationToken).ConfigureAwait(false);
        var known = CheckRecords.Parse(record, CheckedMarksJson.Default.CheckedMarks);
        var found = known?.Marks != marks ? null : await ReportAsync(model, marks, known.Unlisted, known.Streams.ToAsyncEnumerable()
            .SelectMany(stream => book.Partitions.KeptEventsAsync(new StreamId(stream), cancellationToken))).ConfigureAwait(false);
        if (found is null or { Streams: [], Unlisted: > 0 })
        {
            var progress = book.NewMeter("The search for events that were stored without their marks", "events");
            var events = book.EventsAsync(cancellationToken).Select(recorded =>
            {
                progress.Add();
                return recorded;
            });
            found = await ReportAsync(model, marks, 0, events).ConfigureAwait(false);
        }
        var bytes = JsonSerializer.SerializeToUtf8Bytes(found, CheckedMarksJson.Default.CheckedMarks);
        await CheckRecords.Marks.ChangeAsync(coordinator, _ => bytes, cancellationToken).ConfigureAwait(false);
        return true;
    }

    private static IAsyncEnumerable<UnprotectedEvent> Unprotected(BookModel model, IAsyncEnumerable<RecordedEvent> events) =>
        from recorded in events
        let names = PlainValues.In(model.Codec.Personal, recorded)
        where names.Length > 0 && !recorded.IsCopy
        select new UnprotectedEvent(recorded.Stream, recorded.Version.Value, BlankFields.Of(recorded, names));

    private async Task<CheckedMarks> ReportAsync(BookModel model, string marks, long unlisted, IAsyncEnumerable<RecordedEvent> events)
    {
        var (streams, listed, characters) = (new SortedSet<string>(StringComparer.Ordinal), 0L, 0);
        await foreach (var (stream, version, fields) in Unprotected(model, events).ConfigureAwait(false))
        {
            if (characters < ListedCharacters && streams.Add(stream.Value))
                characters += stream.Value.Length;
            if (!streams.Contains(stream.Value))
                unlisted++;
            else if (listed++ < MostLogged)
                LogPlain(logger, version, stream.Value, string.Join(", ", fields.Select(field => field.Path)));
        }
        var problem = listed == 0 ? null
            : $"is stored in plain text in {(unlisted > 0 ? "up to " : "")}{listed + unlisted} events. {Repair}.";
        book.Findings.Report("personal data", () => problem);
        if (listed > 0)
            LogPlainCount(logger, listed + unlisted);
        return new(CheckRecords.Format, marks, [.. streams], unlisted);
    }

    [LoggerMessage(1500, LogLevel.Warning, "Version {Version} of '{Stream}' has personal data in plain text: {Fields}")]
    private static partial void LogPlain(ILogger logger, long version, string stream, string fields);

    [LoggerMessage(1501, LogLevel.Warning, "{Count} stored events have personal data that forgetting does not erase. " + Repair)]
    private static partial void LogPlainCount(ILogger logger, long count);
}

/// <summary>The result of the last <see cref="StoredMarksCheck"/>.</summary>
/// <param name="Format">The format of the record.</param>
/// <param name="Marks">A hash of the marks that were checked.</param>
/// <param name="Streams">The first streams that had plain values.</param>
/// <param name="Unlisted">The number of events with plain values in other streams.</param>
internal sealed record CheckedMarks(int Format, string Marks, string[] Streams, long Unlisted) : ICheckRecord
{
    public bool IsWhole() => Streams?.All(stream => !string.IsNullOrEmpty(stream)) == true;
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(CheckedMarks))]
internal sealed partial class CheckedMarksJson : JsonSerializerContext;
