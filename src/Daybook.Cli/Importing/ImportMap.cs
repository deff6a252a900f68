using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Files;

namespace Daybook.Cli.Importing;

/// <summary>The file that maps the event types and streams of Marten to their names in the book.</summary>
/// <param name="Events">The alias of each event type, and the name of the type in the book: that of its
/// <see cref="EventTypeAttribute"/>.</param>
/// <param name="Streams">The alias of each aggregate, and the name of its streams, in which <c>{id}</c> and <c>{tenant}</c> are replaced.
/// The empty alias is for streams without aggregate.</param>
internal sealed record ImportMap(IReadOnlyDictionary<string, string> Events, IReadOnlyDictionary<string, string> Streams)
{
    private const string Id = "{id}";
    private const string Tenant = "{tenant}";

    private static readonly JsonSerializerOptions s_json = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true, UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow, ReadCommentHandling = JsonCommentHandling.Skip,
        AllowTrailingCommas = true, AllowDuplicateProperties = false,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <summary>A first map of a store, in which everything keeps its name.</summary>
    public static async Task<ImportMap> OfAsync(MartenStore store)
    {
        var (events, streams, hasTenants) = await store.TypesAsync().ConfigureAwait(false);
        return new ImportMap(
            events.ToDictionary(e => e),
            streams.ToDictionary(s => s, s => $"{(s.Length == 0 ? "stream" : s)}/{(hasTenants ? $"{Tenant}/" : "")}{Id}"));
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is no such file.</exception>
    public static async Task<ImportMap> ReadAsync(string path)
    {
        try
        {
            var map = JsonSerializer.Deserialize<ImportMap>(await TextFile.ReadAsync(path).ConfigureAwait(false), s_json);
            return map ?? throw new JsonException("it is null");
        }
        catch (JsonException error)
        {
            throw new DaybookException(ErrorCode.InvalidArgument, $"The mapping file '{path}' cannot be read: {error.Message}", error);
        }
    }

    public Task WriteAsync(string path) => File.WriteAllTextAsync(path, JsonSerializer.Serialize(this, s_json) + "\n");

    /// <summary>Checks that everything in a store has a name.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>; the message lists what has none.</exception>
    public async Task CheckAsync(MartenStore store)
    {
        var (events, streams, _) = await store.TypesAsync().ConfigureAwait(false);
        var missing = events.Where(e => string.IsNullOrWhiteSpace(Events.GetValueOrDefault(e))).Select(e => $"event type '{e}'")
            .Concat(streams.Where(s => string.IsNullOrWhiteSpace(Streams.GetValueOrDefault(s)))
                .Select(s => s.Length == 0 ? "streams without aggregate ('')" : $"streams of '{s}'")).ToList();
        if (missing.Count > 0)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The mapping file has no name for: {string.Join(", ", missing)}. Add each to \"events\" or \"streams\".");
        if (Streams.FirstOrDefault(s => s.Value?.Contains(Id, StringComparison.Ordinal) == false) is { Key: not null } whole)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"In the mapping file, the streams of '{whole.Key}' are called '{whole.Value}', without {Id}, so they would be merged.");
    }

    public StreamId NameOf(MartenStream stream) => new(Streams[stream.Type]
        .Replace(Tenant, stream.Tenant ?? "default", StringComparison.Ordinal).Replace(Id, stream.Id, StringComparison.Ordinal));
}
