using System.Linq.Expressions;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Testing.Projections;

#pragma warning disable DAYBOOK900 // it looks at what a sink gets

namespace Daybook.Core.Tests.Projections;

/// <summary>Which conditions the sink gets, and can serve from an index. All of them give the result of C#.</summary>
public sealed class QueryTranslationTests
{
    private static readonly Item[] s_items =
    [
        new() { Name = "a", Id = new(1), Sku = new("x"), Mail = new("Al"), Lines = [1, 2], Ratio = 0.1f, Part = new Bolt { Size = 1 } },
        new() { Name = "b", Id = new(2), Sku = new("y"), Mail = new("al"), Lines = [9], Count = 3, Part = new Bolt { Size = 2 } },
        new() { Name = "c", Link = new("http://example.test/#top"), Serial = (1L << 53) + 1, Mail = new(""), Part = new Nut() },
    ];

    private static int s_limit;

    private interface INamed
    {
        string Name { get; }

        int Count { get; }
    }

    [Fact]
    public Task Sink_gets_what_the_stored_JSON_can_answer() => ExpectAsync(isInSink: true,
        o => o.Id == new ItemId(1), o => o.Sku != new Sku("x"), o => o.Sku == null, o => o.Total > 5, o => o.Gross >= 18m,
        o => ((INamed)o).Name == "b", o => o.Ratio > 0.1, o => o.Ratio <= 0.1, o => o.Serial > 1.5, o => o.Count.HasValue,
        o => o.Part != null, o => o.Part!.Kind == "nut", o => o.Count == 3 || o.Name == "c",
        o => new[] { new ItemId(1), new ItemId(7) }.Contains(o.Id), o => new HashSet<long> { 0, 1 }.Contains(o.Serial),
        o => !new List<Sku?> { new("x"), null }.Contains(o.Sku), o => o.Name.StartsWith("ab", StringComparison.Ordinal));

    [Fact]
    public Task Everything_else_runs_on_the_documents() => ExpectAsync(isInSink: false,
        o => o.IsOver, o => !o.IsOver, o => o.IsLate, o => o.Mail == new Mail("AL"), o => o.Mail == null, o => ((INamed)o).Count == 7,
        o => o.Link == new Uri("http://example.test/"), o => o.Serial == (double)(1L << 53), o => o.Ratio != 0.1, o => o.Part!.Size == 2,
        o => o.IsOver || o.Name == "a", o => new[] { new Mail("AL") }.Contains(o.Mail),
        o => new HashSet<string>(StringComparer.OrdinalIgnoreCase) { "A" }.Contains(o.Name),
        o => o.Name.StartsWith("a", StringComparison.CurrentCulture));

    [Fact]
    public async Task Two_long_lists_in_an_alternative_are_not_multiplied_out()
    {
        var (wanted, unwanted) = (Enumerable.Range(0, 500).Select(i => $"n{i}").Append("a").Append("b").ToList(), new List<long> { 1 });
        unwanted.AddRange(Enumerable.Range(2, 500).Select(i => (long)i));
        var sizes = new List<int>();
        var model = new PlanChanger<Item>(await FilledAsync(), plan =>
        {
            sizes.Add(plan.Choices.Sum(choice => choice.Alternatives.Sum(filters => filters.Count)));
            return plan;
        });

        var query = model.Query().Where(o => (wanted.Contains(o.Name) && !unwanted.Contains(o.Serial) && o.Count == 3) || o.Name == "c");

        Assert.Equal(["b", "c"], (await query.PageAsync(10)).Items.Select(item => item.Key));
        Assert.InRange(sizes.Max(), 1, 2000);
    }

    [Fact]
    public async Task Member_of_an_id_that_is_stored_as_one_value_is_refused_with_the_remedy()
    {
        IReadModel<Item> items = await FilledAsync();

        var error = await Assert.ThrowsAsync<ArgumentException>(async () => await items.Query().Where(o => o.Id.Value == 1).CountAsync());

        Assert.Contains("compare the ItemId itself", error.Message, StringComparison.Ordinal);
    }

    private static async Task<MemoryProjectionWriter<Item>> FilledAsync()
    {
        var json = new JsonSerializerOptions { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };
        var sink = new MemoryProjectionWriter<Item>(new Items(), json);
        var feed = new MemoryEventFeed(default);
        feed.Append("s", "any");
        var run = await feed.ReadAsync(default, 1);
        await sink.StartAsync(default, new Epoch(1));
        await sink.ApplyAsync(new ProjectionBatch(default, new Epoch(1), default, run.Next, [new ProjectedEvent("", run.Events[0])]));
        return sink;
    }

    private static async Task ExpectAsync(bool isInSink, params Expression<Func<Item, bool>>[] conditions)
    {
        var sink = await FilledAsync();
        s_limit = 5;

        foreach (var condition in conditions)
        {
            var filters = 0;
            var model = new PlanChanger<Item>(sink, plan =>
            {
                filters = plan.Filters.Count + plan.Choices.Count;
                return plan;
            });
            var found = (await model.Query().Where(condition).PageAsync(10)).Items.Select(item => item.Key);
            var expected = s_items.Where(condition.Compile()).Select(item => item.Name);
            Assert.Equal($"{condition}: {string.Concat(expected)} {isInSink}", $"{condition}: {string.Concat(found)} {filters > 0}");
        }
    }

    private sealed record Item : INamed
    {
        private static readonly decimal s_factor = decimal.Parse("2", System.Globalization.CultureInfo.InvariantCulture);

        [JsonPropertyName("title")]
        public string Name { get; init; } = "";

        public int? Count { get; init; }

        public ItemId Id { get; init; }

        public Sku? Sku { get; init; }

        public Mail? Mail { get; init; }

        public Uri? Link { get; init; }

        public float Ratio { get; init; }

        public long Serial { get; init; }

        public int[] Lines { get; init; } = [];

        public Part? Part { get; init; }

        public int Total => Lines.Sum(line => line);

        public decimal Gross => Total * s_factor;

        public bool IsOver => Total > s_limit;

        public bool IsLate => DateTime.UtcNow.Year > Total;

        int INamed.Count => Total - 2;
    }

    [JsonDerivedType(typeof(Bolt), "b"), JsonDerivedType(typeof(Nut), "n")]
    private abstract record Part
    {
        public abstract string Kind { get; }

        public virtual int Size { get; init; }
    }

    private sealed record Bolt : Part
    {
        public override string Kind => "bolt";

        [JsonPropertyName("mm")]
        public override int Size { get => base.Size; init => base.Size = value; }
    }

    private sealed record Nut : Part
    {
        public override string Kind => "nut";
    }

    [JsonConverter(typeof(ItemIdConverter))]
    private readonly record struct ItemId(int Value);

    [JsonConverter(typeof(SkuConverter))]
    private sealed class Sku(string text)
    {
        public string Text { get; } = text;

        public static bool operator ==(Sku? x, Sku? y) => Equals(x, y);

        public static bool operator !=(Sku? x, Sku? y) => !(x == y);

        public override bool Equals(object? obj) => obj is Sku other && string.Equals(Text, other.Text, StringComparison.Ordinal);

        public override int GetHashCode() => Text.Length;
    }

    /// <summary>Ignores case, and takes the empty text for null.</summary>
    [JsonConverter(typeof(MailConverter))]
    private sealed class Mail(string text)
    {
        public string Text { get; } = text;

        public static bool operator ==(Mail? x, Mail? y) => string.Equals(x?.Text ?? "", y?.Text ?? "", StringComparison.OrdinalIgnoreCase);

        public static bool operator !=(Mail? x, Mail? y) => !(x == y);

        public override bool Equals(object? obj) => this == obj as Mail;

        public override int GetHashCode() => Text.Length;
    }

    private abstract class Wrapping<T, TValue>(Func<TValue, T> wrap, Func<T, TValue> unwrap) : JsonConverter<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            wrap(JsonSerializer.Deserialize<TValue>(ref reader)!);

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, unwrap(value));
    }

    private sealed class ItemIdConverter() : Wrapping<ItemId, int>(value => new(value), id => id.Value);

    private sealed class SkuConverter() : Wrapping<Sku, string>(text => new(text), sku => sku.Text);

    private sealed class MailConverter() : Wrapping<Mail, string>(text => new(text), mail => mail.Text);

    [Projection("items")]
    private sealed class Items : IDocumentProjection<Item>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => s_items.Select(item => item.Name);

        public Item? Apply(string key, Item? document, ProjectedEvent projected) => s_items.Single(item => item.Name == key);
    }
}
