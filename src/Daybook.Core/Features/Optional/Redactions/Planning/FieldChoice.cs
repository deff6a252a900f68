using System.Text;
using System.Text.Json;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>The values of one event that a request names, each with the JSON that replaces it.</summary>
/// <param name="Event">The event.</param>
/// <param name="Values">The values, including those that have their replacement already.</param>
internal sealed record FieldChoice(RecordedEvent Event, List<(JsonToken Token, string Replacement)> Values)
{
    private const int MostReplacementChars = 1000;

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the event cannot be redacted, or has none of the
    /// fields.</exception>
    public static FieldChoice Of(RecordedEvent recorded, IReadOnlyList<RedactedField> fields)
    {
        var isTimer = recorded.Type == EngineEvents.Scheduled && fields.All(each => IsInCommand(each.Path));
        if ((EngineEvents.Has(recorded.Type) && !isTimer) || recorded.Type == DataSubjectForgotten.Type)
            throw Refusal(recorded, "belongs to Daybook. Redact the application's event; timers that repeat its values change with it. " +
                "To redact only a timer, name a field of its command, such as 'body.note'.");
        var headers = fields.Where(each => RedactedHeaders.AreNamedBy(each.Path)).ToList();
        var tokens = JsonValues.Read(recorded.Data.Span)
            ?? (headers.Count == fields.Count ? [] : throw Refusal(recorded, "is not JSON, so its fields cannot be replaced."));
        List<(JsonToken, string)> values =
        [
            .. Choose(tokens.Where(token => token is { IsValue: true, Path: [not SealedBody.Member, ..] }
                && !(isTimer && token.IsStructure)), fields),
            .. Choose(RedactedHeaders.In(recorded.Metadata), headers),
        ];
        return values.Count > 0 ? new(recorded, values) : throw Missing(recorded, fields[0]);
    }

    public static DaybookException Missing(RecordedEvent recorded, RedactedField field)
    {
        if (RedactedHeaders.AreNamedBy(field.Path))
            return Refusal(recorded, $"has no header '{field.Path}' that can be redacted. It has: " +
                $"{string.Join(", ", RedactedHeaders.In(recorded.Metadata).Select(token => token.Path[1]).DefaultIfEmpty("none"))}.");
        var names = JsonValues.Read(recorded.Data.Span)!.Where(token => token is { IsValue: false, Path: [], Text: not ['$', ..] });
        return Refusal(recorded, $"has no value at '{field.Path}'. Its fields are: {string.Join(", ", names.Select(name => name.Text))}."
            + (SealedBody.Is(recorded.Data.Span) ? " Others are encrypted personal data; forget their subject to erase them." : ""));
    }

    public static DaybookException Refusal(RecordedEvent recorded, string why) =>
        new(ErrorCode.InvalidArgument, $"Event {recorded.Version} ('{recorded.Type}') of stream '{recorded.Stream}' {why}");

    /// <summary>Whether the event has a value at a field's path.</summary>
    public bool Has(RedactedField field) => Values.Exists(value => Matches(field.Path, value.Token.Path));

    /// <summary>The patch for a stored copy of the event.</summary>
    public EventPatch PatchOf(RecordedEvent copy) => new(copy.Stream.Value, copy.Version.Value, copy.Metadata.CommandId.Value, copy.Type,
        Values.DistinctBy(value => value.Token.Pointer).ToDictionary(value => value.Token.Pointer, value => value.Replacement));

    private static IEnumerable<(JsonToken, string)> Choose(IEnumerable<JsonToken> tokens, IReadOnlyList<RedactedField> fields) =>
        from token in tokens
        let named = fields.LastOrDefault(each => Matches(each.Path, token.Path))
        where named is not null
        select (token, ReplacementOf(token, named));

    private static bool IsInCommand(string path) =>
        path.StartsWith("body.", StringComparison.OrdinalIgnoreCase) || path.StartsWith("/body/", StringComparison.OrdinalIgnoreCase);

    /// <summary>A name that begins with <c>$</c> is metadata of the serializer, and matches only if it is spelled out.</summary>
    private static bool Matches(string path, string[] names)
    {
        path = RedactedHeaders.AreNamedBy(path) ? RedactedHeaders.PointerOf(path) : path;
        var wanted = path[0] != '/' ? path.Split('.') : Array.ConvertAll(
            path[1..].Split('/'), name => name.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal));
        return wanted.Length <= names.Length && names.Index().All(name => wanted.ElementAtOrDefault(name.Index) is { } part and not "*"
            ? part.Equals(name.Item, StringComparison.OrdinalIgnoreCase)
            : name.Item is not ("$type" or "$id" or "$ref"));
    }

    private static string ReplacementOf(JsonToken token, RedactedField field)
    {
        if (field.Replacement?.Length > MostReplacementChars)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The replacement for '{field.Path}' has more than {MostReplacementChars} characters. Use a shorter one.");
        WellFormed.Check(field.Replacement ?? "", "A replacement");
        return (token.Token, field.Replacement) switch
        {
            (JsonTokenType.Null, _) => "null",
            (JsonTokenType.String, var text) => JsonValues.Quote(text ?? "[redacted]"),
            (var kind, null) => kind == JsonTokenType.Number ? "0" : "false",
            (_, var json) when JsonValues.Read(Encoding.UTF8.GetBytes(json)) is [{ Path: [] }] => json.Trim(),
            _ => throw new DaybookException(ErrorCode.InvalidArgument,
                $"The field '{field.Path}' is not a string, so its replacement must be a JSON value such as 0, false or null."),
        };
    }
}
