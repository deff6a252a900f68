using System.Text.Json;
using Daybook.Core.Log;

namespace Daybook.Core.Features;

/// <summary>The headers of a command as fields that a redaction can name: <c>$headers.NAME</c>, or <c>/$headers/NAME</c>.</summary>
internal static class RedactedHeaders
{
    private const string Root = "$headers";

    /// <summary>Whether a path or pointer names headers. No wildcard does.</summary>
    public static bool AreNamedBy(string path) =>
        path.TrimStart('/').Split('.', '/')[0].Equals(Root, StringComparison.OrdinalIgnoreCase);

    public static bool AreNamedBy(RedactionRequest request) => request.Fields.Any(each => AreNamedBy(each.Path));

    /// <summary>The same path as a pointer. The name of a header may contain dots.</summary>
    public static string PointerOf(string path) => path.Split('.', 2) is [[not '/', ..], var name] ? TokenOf(name, "").Pointer : path;

    /// <summary>The application's headers and the user. Daybook acts on its other ones.</summary>
    public static IEnumerable<JsonToken> In(EventMetadata metadata) =>
        from header in metadata.Headers ?? Enumerable.Empty<KeyValuePair<string, string>>()
        where header.Key == CustomHeaders.User || !header.Key.StartsWith("daybook.", StringComparison.Ordinal)
        select TokenOf(header.Key, header.Value);

    /// <summary>The headers of a command that some patches change, with their new values.</summary>
    public static Dictionary<string, string> ChangesOf(IEnumerable<EventPatch> patches, EventMetadata metadata) => (
        from patch in patches
        where patch.Command == metadata.CommandId.Value
        from token in In(metadata)
        let json = patch.Fields.GetValueOrDefault(token.Pointer)
        where json is not null && JsonValues.TextOf(json) != token.Text
        select (Name: token.Path[1], Value: JsonValues.TextOf(json))).Distinct().ToDictionary();

    /// <returns>The same event if nothing changes.</returns>
    public static RecordedEvent Redact(IEnumerable<EventPatch> patches, RecordedEvent e)
    {
        if (ChangesOf(patches, e.Metadata) is not { Count: > 0 } changes)
            return e;
        var headers = e.Metadata.Headers!.ToDictionary(each => each.Key, each => changes.GetValueOrDefault(each.Key, each.Value));
        return e with { Metadata = e.Metadata with { Headers = headers } };
    }

    private static JsonToken TokenOf(string name, string value) => new([Root, name], JsonTokenType.String, value, default);
}
