using System.Text.Json;
using System.Text.RegularExpressions;
using Daybook.Servers;
using static Daybook.Cli.Tests.Importing.GeneratedBook;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Cli.Tests.Importing;

/// <summary>For any book, an export and an import keep everything that readers can see, except positions.</summary>
[Slow]
public sealed class RoundTripPropertyTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, Tier.Size(6, 200))];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Readers_see_the_same_after_a_round_trip(int seed) => Assert.Empty(await DifferencesAsync(seed, bug: null));

    /// <summary>The bug is an export that lacks one member, or one that names no transaction of several events.</summary>
    [Theory]
    [InlineData("raw", "stream")]
    [InlineData("escaped", "stream")]
    [InlineData("contentType", "stream")]
    [InlineData("traceParent", "stream")]
    [InlineData("transactionEvents", "transaction")]
    [InlineData("bookRecords", "the later release")]
    public async Task Seeded_bug_is_found(string member, string symptom)
    {
        var replacement = member == "transactionEvents" ? $",\"{member}\":1" : "";
        var differences = await DifferencesAsync(
            seed: 2, line => Regex.Replace(line, $$""","{{member}}":("[^"]*"|\{[^}]*\}|\w+)""", replacement));

        Assert.Contains(differences, difference => difference.StartsWith(symptom, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Filtered_export_with_half_a_transaction_is_imported_only_on_request()
    {
        await WriteAsync(seed: 0, partitions: 4);
        await ExpectAsync(0, "export", "--book", _folder["old"], "--to", _folder["file"], "--stream", "jug/f");
        string[] import = ["import", "jsonl", "--from", _folder["file"], "--book", _folder["new"]];

        Assert.Contains("The file lacks other events of this command", await ExpectAsync(2, import), StringComparison.Ordinal);
        Assert.False(Directory.Exists(_folder["new"]));
        await ExpectAsync(0, [.. import, "--allow-partial"]);
    }

    [Fact]
    public async Task Shapes_of_the_file_replace_those_of_a_book_without_events()
    {
        await WriteAsync(seed: 0, partitions: 4);
        await (await At(_folder["new"], 4).AddEvent<Renamed<decimal>>().OpenAsync()).DisposeAsync();

        await ExpectAsync(0, "export", "--book", _folder["old"], "--to", _folder["file"], "--copies");
        await ExpectAsync(0, "import", "jsonl", "--from", _folder["file"], "--book", _folder["new"]);

        Assert.Equal("the later release is rejected", await TryLaterReleaseAsync("new", 4));
    }

    private static async Task<string> ExpectAsync(int expected, params string[] words)
    {
        var (code, output) = await ToolAsync(words);
        Assert.True(code == expected, output);
        return output;
    }

    private static string Text(RecordedEvent e) => JsonSerializer.Serialize(e with { Position = default });

    private static async Task<List<string>> ReadAsync(IDaybook scope, bool withPartitions)
    {
        var all = await scope.Streams.ReadAllAsync().Select(e => e.Recorded).ToListAsync();
        var seen = all.ConvertAll(e => $"event {Text(e)} {(withPartitions ? e.Position.Partition : null)}");
        await foreach (var e in scope.Streams.ReadAllAsync(filter: new() { Category = "pupil" }))
            seen.Add($"category {Text(e.Recorded)}");
        foreach (var key in new[] { "a", "b", "c", "d", "e", "f" })
        {
            foreach (var stream in new[] { $"file/{key}", $"pupil/{key}", $"lesson/{key}", $"jug/f{key}", $"jug/t{key}" })
                seen.Add($"stream {stream} {string.Join(' ', await scope.Streams.ReadAsync(new(stream)).Select(Text).ToListAsync())}");
            seen.Add($"state {key} {(await scope.ReadAsync<Jug>($"t{key}")).State} {(await scope.ReadAsync<School.Pupil>(key)).State}");
        }
        return seen;
    }

    /// <summary>Every third seed imports into another number of partitions, and every other one exports to standard output.</summary>
    private async Task<List<string>> DifferencesAsync(int seed, Func<string, string>? bug)
    {
        var (before, isResized) = (1 + (seed % 5), seed % 3 == 1);
        var after = isResized ? 1 + ((seed + 3) % 7) : before;
        await WriteAsync(seed, before);
        string[] export = ["export", "--book", _folder["old"], "--copies"];
        if (seed % 2 == 0)
            await ExpectAsync(0, [.. export, "--to", _folder["file"]]);
        else
            File.WriteAllText(_folder["file"], await ExpectAsync(0, export));
        if (bug is not null)
            File.WriteAllLines(_folder["file"], File.ReadAllLines(_folder["file"]).Select(bug));
        string[] import = ["import", "jsonl", "--from", _folder["file"], "--book", _folder["new"]];
        await ExpectAsync(0, isResized ? [.. import, $"--partitions={after}"] : import);
        var (expected, found) = (await DescribeAsync("old", before, !isResized), await DescribeAsync("new", after, !isResized));
        Assert.True(expected.Count > 300, "The book has events.");
        return [.. expected.Except(found), .. found.Except(expected), .. found.Count == expected.Count ? [] : (string[])["counts differ"]];
    }

    private async Task WriteAsync(int seed, int partitions)
    {
        await using (var book = await Register(At(_folder["old"], partitions)).OpenAsync())
            await FillAsync(book, seed);
        await Wait.UntilAsync(async () =>
        {
            await (await Register(At(_folder["old"], partitions)).OpenAsync()).DisposeAsync();
            return (await ToolAsync("transactions", "list", "--book", _folder["old"])).Code == 0;
        }, "no claim is in doubt");
    }

    private async Task<List<string>> DescribeAsync(string name, int partitions, bool withPartitions)
    {
        List<string> seen = [await TryLaterReleaseAsync(name, partitions)];
        if (seen is not ["the later release is rejected"])
            return seen;
        await using var book = await Register(At(_folder[name], partitions)).OpenAsync();
        await foreach (var each in book.Streams.ReadTransactionsAsync())
            seen.Add($"transaction {each.IsComplete} {string.Join(' ', each.Events.Select(e => Text(e.Recorded)).Order())}");
        foreach (var tenant in GeneratedBook.Tenants)
            seen.AddRange((await ReadAsync(ScopeOf(book, tenant), withPartitions)).Select(line => $"{line} for {tenant}"));
        return seen;
    }

    private async Task<string> TryLaterReleaseAsync(string name, int partitions)
    {
        try
        {
            await using var book = await At(_folder[name], partitions).AddEvent<Renamed<decimal>>().OpenAsync();
            return "the later release opens the book";
        }
        catch (DaybookException e) when (e.Message.Contains("jugs.shifted", StringComparison.Ordinal))
        {
            return "the later release is rejected";
        }
    }
}
