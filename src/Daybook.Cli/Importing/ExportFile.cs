using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Daybook.Cli.Reports;
using Daybook.Core.Operations;

namespace Daybook.Cli.Importing;

/// <summary>An event in an <see cref="ExportFile"/>.</summary>
/// <param name="Range">Its line.</param>
/// <param name="Event">The event as the exported book had it.</param>
/// <param name="Json">The members of the line, other than <c>data</c>.</param>
internal sealed record ExportLine(LineRange Range, RecordedEvent Event, EventJson Json)
{
    public long Number => Range.Number;

    /// <summary>Whether it stands for deleted events, or is a snapshot that replaces them.</summary>
    public bool IsRemains => Event.Type is EventJson.Gap or EventJson.Snapshot;
}

/// <summary>A file that <c>daybook export</c> wrote. It stays open, so that every pass reads the same file.</summary>
internal sealed class ExportFile(LineFile lines) : IDisposable
{
    /// <summary>The highest <see cref="DaybookOptions.MaxRecordBytes"/>.</summary>
    private const int MaxBodyBytes = 16 << 20;

    /// <summary>Headers and tags take many times their length in memory.</summary>
    private const int MaxMetadataBytes = 4 << 20;

    private const int MaxPartitions = 4096;

    /// <summary>Neither the reader nor the serializer recurses into the values that they skip.</summary>
    private const int MaxDepth = LineFile.MaxLineBytes;

    /// <summary>What was seen of the times so far.</summary>
    public ImportedTimes Times { get; } = new();

    private JsonSerializerOptions Json => field ??= new(JsonSerializerDefaults.Web) { MaxDepth = MaxDepth, Converters = { Times } };

    /// <summary>Reads the events of some lines, or of all. Blank lines and unknown members are ignored.</summary>
    /// <exception cref="DaybookException">A line is not an event, or is too large.</exception>
    public IEnumerable<ExportLine> Read(LineRange? range, CancellationToken cancellationToken)
    {
        foreach (var (line, bytes) in lines.Read(range ?? lines.All))
        {
            cancellationToken.ThrowIfCancellationRequested();
            var text = bytes.Span.StartsWith(Encoding.UTF8.Preamble) ? bytes[Encoding.UTF8.Preamble.Length..] : bytes;
            if (text.Span.ContainsAnyExcept(" \t\f\v\u001A"u8)) // 'copy' on Windows appends an end-of-file character
                yield return Parse(line, text.Span);
        }
    }

    /// <inheritdoc cref="LineFile.ErrorAt"/>
    public DaybookException ErrorAt(long number, string problem, ErrorCode code = ErrorCode.InvalidArgument, Exception? cause = null) =>
        lines.ErrorAt(number, problem, code, cause);

    public void Dispose() => lines.Dispose();

    private static string? ProblemOf(EventJson e) => e switch
    {
        { Stream: null } => "\"stream\" is missing.",
        { Type: null or "" } => "\"type\" is missing.",
        { Version: < 1 } => "\"version\" is missing or less than 1.",
        { Partition: < 0 } or { Offset: < 0 } => "\"partition\" and \"offset\" must not be negative.",
        { Partition: >= MaxPartitions } or { BookPartitions: < 1 or > MaxPartitions } => $"A book has 1 to {MaxPartitions} partitions.",
        { Transaction: not null, TransactionEvents: null or < 1 } => "\"transactionEvents\" is missing or less than 1.",
        { Order.Length: 0 or > 100 } => "\"order\" must have 1 to 100 characters.",
        { Timer: not (null or EventJson.PendingTimer or EventJson.EndedTimer) } => "\"timer\" must be \"pending\" or \"ended\".",
        _ when e.CommandId == Guid.Empty => "\"commandId\" is missing.",
        _ when e.Time == default && e.Type is not (EventJson.Gap or EventJson.Snapshot) => "\"time\" is missing.",
        _ when e.Base64 is null == (e.Data.ValueKind == JsonValueKind.Undefined) => "The body must be in either \"data\" or \"base64\".",
        _ when e.Headers?.Values.Any(value => value is null) == true => "The values of \"headers\" must be strings.",
        _ => null,
    };

    /// <summary>Finds the body without building a document of it, which would take many times its length.</summary>
    /// <param name="line">The line.</param>
    /// <param name="member">Is set to the member that is being read.</param>
    private static Range? FindData(ReadOnlySpan<byte> line, ref string? member)
    {
        Range? data = null;
        var json = new Utf8JsonReader(line, new JsonReaderOptions { MaxDepth = MaxDepth });
        if (!json.Read() || json.TokenType != JsonTokenType.StartObject)
            throw new JsonException();
        for (; json.Read() && json.TokenType == JsonTokenType.PropertyName; member = null)
        {
            member = Encoding.UTF8.GetString(json.ValueSpan[..Math.Min(json.ValueSpan.Length, 100)]);
            json.Read();
            if (member == EncodingMark.Name)
                EncodingMark.Check(ref json);
            var start = (int)json.TokenStartIndex;
            json.Skip();
            var (name, length) = (member.ToUpperInvariant(), json.BytesConsumed - start);
            if (name is "HEADERS" or "TAGS" && length > MaxMetadataBytes)
                throw TooLarge($"\"{member}\"", MaxMetadataBytes);
            if (name is "DATA")
                data = data is null ? start..(int)json.BytesConsumed : throw new JsonException();
        }
        return data;
    }

    private static DaybookException TooLarge(string what, int limit) =>
        new(ErrorCode.TooLarge, $"{what} has more than {limit >> 20} MiB, which the import does not take. Remove or shorten the event.");

    private ExportLine Parse(LineRange range, ReadOnlySpan<byte> line, Range? data)
    {
        var members = data is { } body ? (byte[])[.. line[..body.Start], (byte)'0', .. line[body.End..]] : line;
        var json = JsonSerializer.Deserialize<EventJson>(members, Json)!;
        if (ProblemOf(json) is { } problem)
            throw new DaybookException(ErrorCode.InvalidArgument, problem);
        var text = line[data ?? ..0];
        if (Math.Max(text.Length, (json.Base64 ?? json.Raw)?.Length ?? 0) > MaxBodyBytes)
            throw TooLarge("The body", MaxBodyBytes);
        var recorded = (json.Tags is { Count: < 2 } ? json with { Tags = null } : json).ToEvent(text);
        EventJson.Check(recorded);
        return new ExportLine(range, recorded, json);
    }

    private ExportLine Parse(LineRange range, ReadOnlySpan<byte> line)
    {
        if (!Utf8.IsValid(line))
            throw ErrorAt(range.Number, $"The text is not valid UTF-8. {EncodingMark.Remedy}");
        string? member = null;
        try
        {
            return Parse(range, line, FindData(line, ref member));
        }
        catch (JsonException error)
        {
            throw ErrorAt(range.Number, LineProblem.Of(error, member, line), cause: error);
        }
        catch (DaybookException error)
        {
            throw ErrorAt(range.Number, error.Message, error.Code, error);
        }
    }
}
