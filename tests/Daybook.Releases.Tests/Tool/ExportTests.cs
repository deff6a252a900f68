using System.Text.Json;
using System.Text.Json.Nodes;
using Daybook.Embedded;
using Daybook.Releases.Tests.Support;

namespace Daybook.Releases.Tests.Tool;

/// <summary>The books of releases survive an export and an import, and the export of 0.2.0 stays readable and keeps its members.</summary>
public sealed class ExportTests
{
    public static TheoryData<string, string> Books => Fixture.Of("accounts", "features", "keys", "batches", "repartitioned", "tenants");

    public static TheoryData<string, string> ExportedBy020 => new() { { "0.2.0", "tenants" }, { "0.1.0", "accounts" } };

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Book_keeps_its_transactions_shapes_and_naming(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        if ((release, name) is ("0.1.0", "features"))
            await MarkTimersAsync(fixture);
        var before = await ExportAsync(fixture.Sample.BookFolder, fixture["before"]);

        await InProcessTool.RunAsync(["import", "jsonl", "--from", fixture["before"], "--book", fixture["book"]]);

        var after = await ExportAsync(fixture["book"], fixture["after"]);
        Assert.Equal(RecordsOf(before[0]), RecordsOf(after[0]));
        var partitions = (int)before[0]["bookPartitions"]!;
        var withTimes = (release, name) is not ("0.1.0", "repartitioned"); // parts with different times share a partition there
        Assert.Equal(await TransactionsAsync(fixture.Sample.BookFolder, partitions, withTimes: withTimes),
            await TransactionsAsync(fixture["book"], partitions, withTimes: withTimes));
    }

    [Theory]
    [MemberData(nameof(ExportedBy020))]
    public async Task Export_has_the_lines_and_members_that_020_wrote(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        var (old, now) = (Read(GoldenFile(release, name)), await ExportAsync(fixture.Sample.BookFolder, fixture["file"]));

        Assert.Equal(old.Select(line => line.ToJsonString()), now.Select((line, number) =>
            new JsonObject(line.Take(old[number].Count).Select(each => KeyValuePair.Create(each.Key, each.Value?.DeepClone())))
                .ToJsonString()));
    }

    [Theory]
    [MemberData(nameof(ExportedBy020))]
    public async Task File_of_020_is_imported_with_whole_transactions(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        var partitions = (int)(await ExportAsync(fixture.Sample.BookFolder, fixture["file"]))[0]["bookPartitions"]!;
        string[] into = ["--book", fixture["book"], $"--partitions={partitions}"];

        var output = await InProcessTool.RunAsync(["import", "jsonl", "--from", GoldenFile(release, name), .. into]);

        Assert.Contains("The file has no shapes", output, StringComparison.Ordinal);
        Assert.Equal(await TransactionsAsync(fixture.Sample.BookFolder, partitions, withBytes: false),
            await TransactionsAsync(fixture["book"], partitions, withBytes: false));
        Assert.Contains("Imported 0;", await InProcessTool.RunAsync(["import", "jsonl", "--from", fixture["file"], .. into]),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Tenant_of_020_moves_into_a_book_with_another_layout()
    {
        using var fixture = new Fixture("0.2.0", "tenants");
        await InProcessTool.RunAsync(["export", "--tenant", "north", "--book", fixture.Sample.BookFolder, "--to", fixture["north"]]);

        await InProcessTool.RunAsync(["import", "jsonl", "--from", fixture["north"], "--book", fixture["book"], "--partitions=5"]);

        var expected = EventsOf(await ExportAsync(fixture.Sample.BookFolder, fixture["before"]))
            .Where(each => each.Contains("/@tenant:north/", StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(expected);
        Assert.Equal(expected, EventsOf(await ExportAsync(fixture["book"], fixture["after"])));

        static IEnumerable<string> EventsOf(List<JsonObject> lines) => lines.Select(e => $"{e["stream"]} {e["version"]} {e["timer"]}")
            .Where(each => !each.StartsWith("daybook.", StringComparison.Ordinal)).Order(StringComparer.Ordinal);
    }

    /// <summary>0.1.0 did not record that a partition's timers had started, so an import would add that record.</summary>
    private static async Task MarkTimersAsync(Fixture fixture)
    {
        await using var book = await fixture.Sample.OpenAsync();
        await Wait.UntilAsync(async () => await book.Streams.ReadAllAsync(filter: new() { Category = "daybook.timers" })
            .Select(e => e.Recorded.Stream).Distinct().CountAsync() == book.Partitions.Count, "every partition has marked its timers");
    }

    private static string GoldenFile(string release, string name) =>
        Checkout.PathOf("tests", "Releases", "0.2.0", "exports", $"{name}-{release}.jsonl");

    private static List<JsonObject> Read(string file) => [.. File.ReadLines(file).Select(line => JsonNode.Parse(line)!.AsObject())];

    private static async Task<List<JsonObject>> ExportAsync(string book, string file)
    {
        await InProcessTool.RunAsync(["export", "--copies", "--drop-pending", "--book", book, "--to", file]);
        return Read(file);
    }

    /// <summary>The naming shares its record with the level, which an import raises.</summary>
    private static IEnumerable<string> RecordsOf(JsonObject line) => line["bookRecords"]!.AsObject().Select(record =>
        record.Key == "book/naming" && JsonNode.Parse(Convert.FromBase64String((string)record.Value!)) is { } naming
            ? $"{naming["naming"]} {naming["mixed"]}"
            : $"{record.Key} {record.Value}");

    private static async Task<List<string>> TransactionsAsync(string folder, int partitions, bool withBytes = true, bool withTimes = true)
    {
        await using var book = await new DaybookBuilder().UseEmbedded(folder).Configure(o => o.Partitions = partitions).OpenAsync();
        var all = book.Streams.ReadTransactionsAsync();
        return await all.Select(each => $"{each.IsComplete} {string.Join(' ', each.Events.Select(e => Text(e.Recorded)).Order())}")
            .Order().ToListAsync();

        string Text(RecordedEvent e) => JsonSerializer.Serialize(e with
        {
            Position = default, Data = withBytes ? e.Data : default, Metadata = withTimes ? e.Metadata : e.Metadata with { Time = default },
        });
    }
}
