using System.Buffers;
using System.Text;
using System.Text.Json.Nodes;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Servers.Debian;

namespace Daybook.Postgres.Tests.Events;

/// <summary>What the rows of the events table contain.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class RowTests(SharedPostgres postgres)
{
    public static TheoryData<string> Sinks => [TableBook.Postgres, TableBook.Sqlite];

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Sinks))]
    public async Task Each_event_is_one_row_and_the_events_of_a_command_share_a_transaction(string sink)
    {
        await using var book = await TableBook.InAsync(sink, postgres);
        await book.OpenAsync();
        var paid = await book.SendAsync(new Pay("a", "b", 2.50m), new() { CorrelationId = "c-1", CausationId = "m-1" }, "north");
        for (var i = 0; i < 8; i++)
            await book.SendAsync(new Pay("a", $"b{i}", 1));
        await book.SendAsync(new Join("17", "Ann", "ann@example.com"));
        await book.SendAsync(new Refer("17", "a"));
        Assert.Equal(20, await book.MirroredAsync());

        var id = paid.CommandId.InScopeOf("north").Value;
        Assert.Equal(
            $"account/@tenant:north/a|1|billing.paid.v1|{id}|c-1|m-1|null account/@tenant:north/b|1|billing.received.v1|{id}|c-1|m-1|null",
            await book.SelectAsync("stream, version, type, command_id, correlation_id, causation_id, tags", "tenant = 'north'"));
        Assert.Equal("11|11|11", await book.QueryAsync($"""
            select count(distinct transaction_id), count(distinct command_id), count(distinct transaction_id || command_id)
            from {book.Table}
            """));
        Assert.NotEmpty(await book.QueryAsync($"select 1 from {book.Table} group by transaction_id having count(distinct partition) = 2"));
        AssertJson("""["member/17","account/a"]""", await book.SelectAsync("tags", "type = 'billing.referred.v1'"));
        var time = (await book.Book.Streams.ReadAsync(new StreamId("member/17")).FirstAsync()).Metadata.Time;
        var zone = book.Database is null ? "" : "Z";
        Assert.Equal("1", await book.SelectAsync("version", $"time = '{time:yyyy-MM-dd HH:mm:ss.ffffff}{zone}'"));
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Sinks))]
    public async Task Personal_data_is_left_out_even_if_it_was_stored_before_it_was_marked(string sink)
    {
        await using var book = await TableBook.InAsync(sink, postgres);
        await book.OpenBareAsync(builder => builder);
        var plain = """{"name":"Plain Jane","plan":"old","Email":"j@x"}"""u8.ToArray();
        await book.AppendAsync("member/1", new EventData("billing.joined.v1", plain));
        await book.MirroredAsync();
        Assert.True(await book.HoldsAsync("Plain Jane"));

        await book.OpenAsync();
        await book.SendAsync(new Join("2", "Ann Smith", "ann@example.com"));
        await book.CaughtUpAsync();
        AssertJson("""{"plan":"gold"}""", await book.SelectAsync("body", "stream = 'member/2'"));
        await Wait.UntilAsync(async () => !await book.HoldsAsync("Plain Jane"), "the marked member is gone");
        AssertJson("""{"plan":"old"}""", await book.SelectAsync("body", "stream = 'member/1'"));

        await book.Book.PersonalData.ForgetAsync(new StreamId("member/2"));
        Assert.Equal(2, await book.MirroredAsync());
        Assert.False(await book.HoldsAsync("Ann Smith") || await book.HoldsAsync("$personal"));
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Sinks))]
    public async Task No_body_and_no_unknown_type_parks_the_table(string sink)
    {
        (string Stored, string Shown)[] bodies =
        [
            ("""{"a\u0000":"b\u0000c"}""", """{"a\ufffd":"b\ufffdc"}"""),
            ("""["\ud83d","\udc00\ud83d\ude00","\ud83d\n"]""", """["\ufffd","\ufffd\ud83d\ude00","\ufffd\n"]"""),
            ("""["\\u0000","\u0022\u005c\u0001\u00e9"]""", """["\\u0000","\"\\\u0001é"]"""),
            ("""[1e999999,-1E-99999999999,1.5e3]""", """["1e999999","-1E-99999999999",1500]"""),
            ("12", "12"), ("", "null"), ("{} {}", "null"), ("{\"a\":", "null"), (new string('[', 5000) + new string(']', 5000), "null"),
        ];
        await using var book = await TableBook.InAsync(sink, postgres);
        await book.OpenAsync();
        await book.AppendAsync("raw/1", [.. bodies.Select(body => new EventData("unknown", Encoding.UTF8.GetBytes(body.Stored)))]);
        await book.AppendAsync("raw/2", new EventData("bytes", new byte[] { 34, 255, 34 }),
            new EventData("text", "12"u8.ToArray()) { ContentType = "text/plain" });
        await book.SendAsync(new Pay("a", "b", 1, "Zoë\0"), new() { CorrelationId = "a\0b" });
        await book.MirroredAsync();

        foreach (var (index, (_, shown)) in bodies.Index())
            AssertJson(shown, await book.SelectAsync("body", $"stream = 'raw/1' and version = {index + 1}"));
        Assert.Equal("null null", await book.SelectAsync("body", "stream = 'raw/2'"));
        Assert.Equal("a\ufffdb a\ufffdb", await book.SelectAsync("correlation_id", "cast(body as text) like '%Zoë%'"));
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Sinks))]
    public async Task Events_of_another_serializer_are_converted_to_json(string sink)
    {
        await using var book = await TableBook.InAsync(sink, postgres);
        await book.OpenBareAsync(builder => builder.UseSerializer(new Digits()).AddEvent<Counted>());
        await book.AppendAsync("counter/1", new("billing.counted.v1", "42"u8.ToArray()), new("unknown", "7"u8.ToArray()));
        await book.MirroredAsync();
        AssertJson("""{"count":42}""", await book.SelectAsync("body", "version = 1"));
        Assert.Equal("null", await book.SelectAsync("body", "version = 2"));
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Sinks))]
    public async Task Every_query_of_the_guide_returns_rows(string sink)
    {
        await using var book = await TableBook.InAsync(sink, postgres);
        await book.OpenAsync();
        await book.SendAsync(new Pay("17", "18", 1500), new() { CorrelationId = "order-42" });
        await book.SendAsync(new Pay("17", "18", 1), tenant: "north");
        await book.SendAsync(new Join("ann", "Ann", "ann@example.com"));
        await book.SendAsync(new Refer("ann", "17"));
        await book.MirroredAsync();

        var section = Checkout.Read("docs", "build", "events-table.md").Split($"\n## Queries in {sink}\n")[1].Split("\n## ")[0];
        var queries = section.Split("```sql").Skip(1).Select(block => block.Split("```")[0]).ToList();
        Assert.NotEmpty(queries);
        foreach (var query in queries)
            Assert.True(await book.QueryAsync(query) != "", query);
    }

    [Fact]
    public async Task Book_with_read_models_in_memory_opens_without_a_table()
    {
        await using var book = await new DaybookBuilder().UseMemory().AddEventsTable().AddEventsTable().OpenAsync();
        Assert.Empty(book.Projections.Registered);
    }

    [Fact]
    public async Task Another_projection_of_the_same_name_fails_the_start()
    {
        var builder = new DaybookBuilder().UseMemory().AddEventsTable().AddProjection<Namesake, Counted>();
        var refused = await Assert.ThrowsAsync<DaybookException>(() => builder.OpenAsync().AsTask());
        Assert.Contains("both have the name 'events'", refused.Message, StringComparison.Ordinal);
    }

    private static void AssertJson(string expected, string actual) =>
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(expected), JsonNode.Parse(actual)), $"{actual} is not {expected}");

    [EventType("billing.counted.v1")]
    public sealed record Counted(int Count);

    [Projection("events")]
    public sealed class Namesake : IDocumentProjection<Counted>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [];

        public Counted? Apply(string key, Counted? document, ProjectedEvent projected) => document;
    }

    private sealed class Digits : IEventSerializer
    {
        public void Serialize(object value, IBufferWriter<byte> destination) =>
            destination.Write(Encoding.UTF8.GetBytes($"{((Counted)value).Count}"));

        public object Deserialize(Type type, ReadOnlySpan<byte> data) => new Counted(int.Parse(data, null));
    }
}
