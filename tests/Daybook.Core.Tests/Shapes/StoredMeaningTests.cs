using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Model;
using Daybook.Core.Serialization;
using Daybook.Core.Tests.Shapes.Generated;

namespace Daybook.Core.Tests.Shapes;

/// <summary>Changes that the text of a shape does not show, on types that the C# compiler has made. The last type is the new one.</summary>
public sealed class StoredMeaningTests
{
    private static readonly JsonSerializerOptions s_json = new JsonEventSerializer().Options;

    [Theory]
    [InlineData("a base64 string", typeof(Of<byte[]>), typeof(Of<ImmutableArray<byte>>))]
    [InlineData("a base64 string", typeof(Of<List<byte>>), typeof(Of<ReadOnlyMemory<byte>>))]
    [InlineData("as a set", typeof(Of<int[]>), typeof(Of<ImmutableHashSet<int>>))]
    [InlineData("an object or null", typeof(Of<List<Money?>>), typeof(Of<List<Money>>))]
    [InlineData("OrderId or null", typeof(Of<OrderId?>), typeof(Of<OrderId>))]
    [InlineData("stored as null", typeof(MaybeTags), typeof(Tags))]
    [InlineData("stored as null", typeof(MaybeTags), typeof(Of<ImmutableArray<string>>))]
    [InlineData("'Value[]' may be stored as null", typeof(SparseTags), typeof(Tags))]
    [InlineData("stored values have \"value\"", typeof(Of<int>), typeof(Other<decimal>))]
    [InlineData("stored values have \"value\"", typeof(Of<Guid>), typeof(Other<OrderId>))]
    [InlineData("stored values have \"value\"", typeof(Of<DateTime>), typeof(Other<DateTimeOffset>))]
    [InlineData("stored values have \"value\"", typeof(Of<int>), typeof(Other<Of<int>>))]
    [InlineData("\"HRK\" in stored values", typeof(Of<int>), typeof(Kuna), typeof(Euro))]
    [InlineData("\"HRK\" in stored values", typeof(Of<int>), typeof(Stamped), typeof(Euro))]
    [InlineData("would become \"HRK\"", typeof(Of<int>), typeof(Euro), typeof(Stamped))]
    [InlineData("Keep its default", typeof(Of<int>), typeof(Fee), typeof(HigherFee))]
    [InlineData("would become null", typeof(Nothing), typeof(Other<int>), typeof(Other<int?>))]
    [InlineData("stores 12.5 as 1250", typeof(InCents), typeof(Of<decimal>))]
    [InlineData("would be read as 0.125", typeof(Of<decimal>), typeof(InCents))]
    [InlineData("which it cannot read", typeof(Of<string>), typeof(Of<OrderId>))]
    [InlineData("which it cannot read", typeof(Of<JsonElement>), typeof(Of<int>))]
    [InlineData("which it cannot read", typeof(Of<long>), typeof(Of<Verdict>))]
    [InlineData("an enum by name", typeof(Of<string>), typeof(ShapeComparisonTests.Named<Verdict>))]
    [InlineData("would be computed", typeof(Kuna), typeof(Computed))]
    [InlineData("what a computed property has stored", typeof(Computed), typeof(Counted))]
    [InlineData("is read from \"value\"", typeof(Kuna), typeof(Swapped))]
    public void Change_of_meaning_is_refused(string finding, params Type[] releases) =>
        Assert.Contains(finding, Compare(releases).Refusal ?? "", StringComparison.Ordinal);

    [Theory]
    [InlineData(typeof(Of<byte[]>), typeof(Of<ReadOnlyMemory<byte>>))]
    [InlineData(typeof(Of<HashSet<int>>), typeof(Of<ImmutableArray<long>>))]
    [InlineData(typeof(Of<Guid>), typeof(Of<OrderId>), typeof(Of<OrderId?>))]
    [InlineData(typeof(Of<OrderId>), typeof(Of<string>))]
    [InlineData(typeof(Of<Money>), typeof(Of<JsonElement>))]
    [InlineData(typeof(Tags), typeof(MaybeTags))]
    [InlineData(typeof(Kuna), typeof(Euro))]
    [InlineData(typeof(Of<int>), typeof(Kuna), typeof(Stamped))]
    [InlineData(typeof(Nothing), typeof(Other<int>), typeof(Other<decimal>))]
    public void Change_that_keeps_the_meaning_is_admitted(params Type[] releases) => Assert.Null(Compare(releases).Refusal);

    [Fact]
    public void Defaults_of_the_clock_and_the_environment_are_not_recorded() => Assert.Equal(
        """{"members":{"/currency":{"null":false,"optional":true,"default":"\u0022HRK\u0022"},"/day":{"optional":true""" +
        """},"/host":{"null":false,"optional":true},"/id":{"optional":true}}}""", ShapeOf(typeof(Stamped)).Details);

    [Fact]
    public void Upcast_can_replace_null_but_cannot_fill_in_a_required_member()
    {
        Assert.Null(Compare([typeof(MaybeTags), typeof(Tags)], fillsMissing: true).Refusal);
        Assert.Contains("It cannot be required", Compare([typeof(Nothing), typeof(Insisting)], fillsMissing: true).Refusal ?? "",
            StringComparison.Ordinal);
    }

    [Fact]
    public void Snapshot_or_timer_is_refused_only_if_a_change_affects_it()
    {
        List<RecordedShape> records = [ShapeOf(typeof(Of<int[]>)).ToRecord()];
        var changes = ValueChanges.Of(records, _ => true, ShapeOf(typeof(Of<HashSet<int>>)));
        Assert.Empty(changes.In("""{"value":[1,2]}"""u8));
        Assert.Single(changes.In("""{"value":[1,1]}"""u8));
    }

    private static TypeShape ShapeOf(Type type, bool fillsMissing = false) =>
        new(StoredKind.Event, "event", type, s_json) { FillsMissing = fillsMissing };

    private static ShapePlan Compare(Type[] releases, bool fillsMissing = false) =>
        new(new([ShapeOf(releases[^1], fillsMissing)], new()), [.. releases[..^1].Select(type => ShapeOf(type).ToRecord())], false);

    internal sealed record Nothing;

    internal sealed record Of<T>(T Value);

    internal sealed record Other<T> { public T? Amount { get; init; } }

    internal readonly record struct Money(decimal Amount, string Currency);

    internal sealed record Tags(List<string> Value);

    internal sealed record MaybeTags(List<string>? Value);

    internal sealed record SparseTags(List<string?> Value);

    internal sealed record Kuna(int Value, string Currency = "HRK");

    internal sealed record Euro(int Value, string Currency = "EUR");

    internal sealed record Swapped(
        [property: JsonPropertyName("currency")] string Value, [property: JsonPropertyName("value")] int Currency);

    internal sealed record Computed(int Value) { public string Currency => $"{Value}"; }

    internal sealed record Counted(int Value, int Currency = 0);

    internal sealed record Fee(int Value) { public Money Charge { get; init; } = new(1.5m, "EUR"); }

    internal sealed record HigherFee(int Value) { public Money Charge { get; init; } = new(2.5m, "EUR"); }

    internal sealed record Insisting { public required int Value { get; init; } }

    internal sealed record InCents([property: JsonConverter(typeof(Cents))] decimal Value);

    internal sealed record Stamped(int Value)
    {
        public DateOnly Day { get; init; } = DateOnly.FromDateTime(DateTime.Today);

        public string Currency { get; init; } = "HRK";

        public string Host { get; init; } = Environment.MachineName;

        public Guid Id { get; init; } = Guid.NewGuid();
    }

    [JsonConverter(typeof(OrderIdConverter))]
    internal readonly record struct OrderId(Guid Value);

    internal sealed class OrderIdConverter : JsonConverter<OrderId>
    {
        public override OrderId Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => new(reader.GetGuid());

        public override void Write(Utf8JsonWriter writer, OrderId value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.Value);
    }
}
