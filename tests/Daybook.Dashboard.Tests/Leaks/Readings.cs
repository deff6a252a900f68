using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Daybook.Core.Features;

namespace Daybook.Dashboard.Tests.Leaks;

/// <summary>What a population shows, as a JSON tree for each outcome, event and state. A dry run names a place as its key does.</summary>
internal sealed class Readings : Dictionary<string, JsonNode?>
{
    public static async Task<Readings> OfAsync(IDaybook whole, Population population)
    {
        var (book, all) = (population.In(whole), new Readings());
        foreach (var (id, _) in population.Commands)
        {
            all[$"command {population.Stored(id)}"] = await book.OutcomeOfAsync(id) switch
            {
                Outcome.Accepted accepted => Tree(new { accepted.Version.Value, Result = accepted.Result ?? "(none)" }),
                Outcome.Rejected rejected => Tree(new { rejected.Reason, rejected.Detail }),
                _ => null,
            };
        }
        foreach (var stream in population.Streams)
        {
            await foreach (var e in book.Streams.ReadAsync(stream))
                all[$"{e.Version} of '{stream}'"] = Tree(new { Body = JsonNode.Parse(e.Data.Span), e.Metadata.Headers, e.Metadata.Time });
        }
        var states = await book.ReadTogetherAsync([.. population.Keys.Select(key => (population.State, (object)key))]);
        foreach (var (key, read) in population.Keys.Zip(states))
            all[$"state {key}"] = Tree(read.State);
        return all;
    }

    /// <summary>The commands of a population's timers, decrypted.</summary>
    public static async Task<List<(StreamId Stream, long Version, string Json)>> TimersAsync(Book book, Population population)
    {
        var timers = new List<(StreamId, long, string)>();
        foreach (var e in await book.StoredEventsAsync().Where(e => e.Type == "daybook.command-scheduled.v1").ToListAsync())
        {
            foreach (var stream in population.Streams.Where(stream => e.Stream == population.Stored(stream)))
            {
                var body = await SealedCommands.RevealAsync(book.Model.Codec, e, default);
                timers.Add((stream, e.Version.Value, Encoding.UTF8.GetString(body.Span)));
            }
        }
        return timers;
    }

    /// <summary>The places that have any of some values.</summary>
    public List<string> With(params string[] values) => [.. Keys.Where(place => Has(this[place], values))];

    /// <summary>The changes that a removal must not make. Only a text with a marker may change, and only all of a result may go.</summary>
    public List<string> OtherChangesIn(Readings after, params string[] markers) =>
        [.. Keys.SelectMany(place => Differences(place, this[place], after.GetValueOrDefault(place), markers))];

    private static IEnumerable<string> Differences(
        string path, JsonNode? before, JsonNode? after, string[] markers) => (before, after) switch
    {
        (JsonObject one, JsonObject other) when one.Select(member => member.Key).SequenceEqual(other.Select(member => member.Key)) =>
            one.SelectMany(member => Differences($"{path}/{member.Key}", member.Value, other[member.Key], markers)),
        _ when JsonNode.DeepEquals(before, after) => [],
        (JsonValue, JsonValue or null) or (JsonObject, JsonValue) when Has(before, markers) => [],
        _ => [$"{path}: {before?.ToJsonString()} became {after?.ToJsonString()}"],
    };

    private static bool Has(JsonNode? node, string[] values) =>
        Array.Exists(values, value => node?.ToJsonString().Contains(value, StringComparison.Ordinal) == true);

    private static JsonNode? Tree(object? value) => JsonSerializer.SerializeToNode(value);
}
