using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.Json.Serialization;
using Daybook.Embedded.Sqlite;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Servers.Fuzzing;
using Daybook.Testing.Compliance;

namespace Daybook.Embedded.Tests.Sqlite;

/// <summary>What the compliance suite does not cover: generated JSON, wrapped read models, and the format of cursors.</summary>
public sealed class DocumentQueryTests
{
    [Fact]
    public async Task Query_uses_the_source_generated_JSON_of_its_sink()
    {
        using var folder = new TemporaryFolder();
        await using var sink = new SqliteProjections(
            new SqliteProjectionOptions { Path = folder["read.db"], Json = QueriedJson.Default.Options });
        var query = (await FilledAsync(sink)).Query().Where(t => t.Sum > 1).OrderByDescending(t => t.Sum);

        var first = await query.PageAsync(1);

        Assert.Equal(["c", "b"], first.Items.Concat((await query.PageAsync(5, first.Next)).Items).Select(item => item.Key));
    }

    [Fact]
    public async Task Wrapper_that_hides_documents_hides_them_from_queries()
    {
        var query = new WithoutB(await FilledAsync(new MemoryProjections())).Query().OrderByDescending(t => t.Sum);

        Assert.Equal(["c", "a"], (await query.PageAsync(5)).Items.Select(item => item.Key));
        Assert.Equal(2, await query.CountAsync());
    }

    [Fact]
    public async Task Cursor_keeps_its_format()
    {
        var query = (await FilledAsync(new MemoryProjections())).Query().Where(t => t.Count == 1).OrderBy(t => t.Sum);

        Assert.Equal("AYexSlg03wFhAQMwLjX2Eiyz4eQ", (await query.PageAsync(1)).Next);
    }

    [Fact]
    public async Task Cursor_of_release_0_2_0_with_a_long_value_still_works()
    {
        var query = (await FilledAsync(new MemoryProjections())).Query().Where(t => t.Count == 1).OrderBy(t => t.Sum);
        using var content = new MemoryStream();
        using var writer = new BinaryWriter(content);
        writer.Write(Base64Url.DecodeFromChars("AYexSlg03wFhAQMwLjX2Eiyz4eQ")[..10]); // up to the sort value
        writer.Write("9." + new string('0', 300));
        byte[] cursor = [.. content.ToArray(), .. SHA256.HashData(content.ToArray())[..6]];

        Assert.Equal(["b", "c"], (await query.PageAsync(5, Base64Url.EncodeToString(cursor))).Items.Select(item => item.Key));
    }

    [Fact]
    public async Task Altered_cursor_with_a_valid_checksum_gives_a_page_or_a_named_error()
    {
        var query = (await FilledAsync(new MemoryProjections())).Query().OrderBy(t => t.Sum).ThenBy(t => t.Note);
        var content = Base64Url.DecodeFromChars((await query.PageAsync(1)).Next)[..^6];

        await new Fuzzer(Tier.Size(1000, 100_000)) { Errors = [ErrorCode.InvalidArgument] }.RunAsync([content], input =>
        {
            byte[] cursor = [.. input, .. SHA256.HashData(input)[..6]];
            return query.PageAsync(1, Base64Url.EncodeToString(cursor)).AsTask();
        });
    }

    private static async Task<IReadModel<Tally>> FilledAsync(IProjectionSink sink)
    {
        var writer = sink.Writer(new CountingProjection());
        await writer.StartAsync(default, new Epoch(1));
        await writer.ApplyAsync(SqliteBooks.Batch(0, new Added(0.5m, "a"), new Added(9, "b"), new Added(10, "c")));
        return sink.ReadModel(new CountingProjection());
    }

    private sealed class WithoutB(IReadModel<Tally> inner) : IReadModel<Tally>
    {
        public IReadModel<Tally> OfSink => inner;

        public ValueTask<Tally?> GetAsync(string key, CancellationToken cancellationToken = default) =>
            key == "b" ? default : inner.GetAsync(key, cancellationToken);

        public IAsyncEnumerable<KeyValuePair<string, Tally>> QueryAsync(
            string? from = null, bool descending = false, int limit = int.MaxValue, CancellationToken cancellationToken = default) =>
            inner.QueryAsync(from, descending, limit, cancellationToken).Where(pair => pair.Key != "b");
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(Tally))]
internal sealed partial class QueriedJson : JsonSerializerContext;
