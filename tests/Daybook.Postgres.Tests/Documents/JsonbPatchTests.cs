using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers.Debian;

namespace Daybook.Postgres.Tests.Documents;

/// <summary>The stored form of what jsonb would lose.</summary>
[Collection(SharedPostgresCollection.Name)]
[Integration]
public sealed class JsonbPatchTests(SharedPostgres postgres)
{
    private const string Select = "select document::text from daybook.projection_scores_v1 order by key";

    private const string Golden = """{"Lines": ["ok", "a\u0001"], "Points": {"al": 2, "zoe": 1}, """ +
        """
        "daybook:patch": [["Points", ["zoe", "al"]], ["Lines", [[1, "\"a\\u0000\""]]]]}
        """;

    [SkippableFact(typeof(MissingToolException))]
    public async Task Patch_keeps_its_format_and_is_stored_only_when_needed()
    {
        var (database, read) = await StoreAsync(Unordered(["ok", "a\0"]), new Scores(new() { ["al"] = 2, ["zoe"] = 1 }, []));

        Assert.Equal(Golden + """ {"Lines": [], "Points": {"al": 2, "zoe": 1}}""", await Sql.QueryAsync(database, Select));
        Assert.Equal(["zoe", "al"], read.Points.Keys);
        Assert.Equal(["ok", "a\0"], read.Lines);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Extension_data_is_never_taken_for_a_patch()
    {
        var scores = Unordered(["mine"]) with { More = new() { ["daybook:patch"] = JsonElement.Parse("\"{}\"") } };

        var (_, read) = await StoreAsync(scores);

        Assert.Equal(["mine"], read.Lines);
        Assert.Equal("{}", read.More!["daybook:patch"].GetString());
    }

    private static Scores Unordered(string[] lines) => new(new() { ["zoe"] = 1, ["al"] = 2 }, lines);

    private async Task<(string Database, Scores First)> StoreAsync(params Scores[] scores)
    {
        var database = await postgres.DatabaseAsync();
        await using var sinks = new Sinks();
        var sink = sinks.Open(database);
        var writer = sink.Writer(new Board());
        await writer.StartAsync(default, new Epoch(1));
        await writer.ApplyAsync(Batches.Of(0, [.. scores]));
        return (database, (await sink.ReadModel(new Board()).GetAsync("0"))!);
    }

    public sealed record Scores(Dictionary<string, int> Points, string[] Lines)
    {
        [JsonExtensionData]
        public Dictionary<string, JsonElement>? More { get; set; }
    }

    [Projection("scores")]
    public sealed class Board : IDocumentProjection<Scores>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [projected.Recorded.Position.Offset.ToString()];

        public Scores? Apply(string key, Scores? document, ProjectedEvent projected) => projected.Body as Scores;
    }
}
