using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Model;
using Daybook.Core.Serialization;

namespace Daybook.Core.Tests.Shapes;

public sealed class ShapeComparisonTests
{
    private static readonly JsonSerializerOptions s_json = new JsonEventSerializer().Options;

    public enum Way { Post, Van }

    public enum Ways { Bike, Post, Van }

    [JsonDerivedType(typeof(Card), "card")]
    public abstract record Method;

    public sealed record Card([property: JsonConverter(typeof(JsonStringEnumConverter))] Way Way) : Method
    {
        public int Two => (int)Way + 2;
    }

    public sealed record Paid(Method By, Dictionary<Way, byte[]> Proofs);

    public sealed record Tree(IReadOnlyList<Tree> Children, [property: JsonPropertyName("a b\"")] int? Odd);

    public sealed record Box<T>(T Value);

    public sealed record Spare<T>(T? Other = default);

    public sealed record Both<T>(T Value, T? Other = default);

    public sealed record Named<T>([property: JsonConverter(typeof(JsonStringEnumConverter))] T Value);

    [Theory]
    [InlineData(typeof(Paid), "{ by: { } by $type (card: { way: enum(Post = 0 as Post, Van = 1 as Van) }), " +
        "proofs: [enum(Post = 0 as Post, Van = 1 as Van) => [byte]] }")]
    [InlineData(typeof(Tree), "{ \"a%0020b%0022\": int?, children: [@0] }")]
    [InlineData(typeof(Box<Way?>), "{ value: enum(Post = 0, Van = 1)? }")]
    [InlineData(typeof(Named<Way?>), "{ value: enum(Post = 0 as Post, Van = 1 as Van)? }")]
    public void Text_of_a_shape_is_pinned_and_reads_back(Type type, string text)
    {
        Assert.Equal(text, ShapeText.Of(Of(type)));
        Assert.Equal(text, ShapeText.Of(ShapeParser.TryParse(text)!));
        Assert.Empty(ChangesOf(type, text));
        Assert.All(Enumerable.Range(0, text.Length), length => Assert.Null(ShapeParser.TryParse(text[..length])));
    }

    [Theory]
    [InlineData(typeof(Box<long>), "{ value: int }")]
    [InlineData(typeof(Box<decimal?>), "{ value: long }")]
    [InlineData(typeof(Box<string>), "{ value: Guid? }")]
    [InlineData(typeof(Box<int>), "{ Value: int, gone: int }")]
    [InlineData(typeof(Both<int>), "{ value: int }")]
    [InlineData(typeof(Box<int[]>), "{ value: [short] }")]
    [InlineData(typeof(Box<int>), "{ value: Money }")]
    [InlineData(typeof(Box<Way>), "{ value: enum(Post = 0) }")]
    [InlineData(typeof(Box<Way>), "{ value: enum(Post = 0, Mail = 0, Van = 1, Ship = 2) }")]
    [InlineData(typeof(Named<Way>), "{ value: enum(Post = 0, Van = 1) }")]
    [InlineData(typeof(Named<Ways>), "{ value: enum(Post = 0 as Post, Van = 1 as Van) }")]
    [InlineData(typeof(Box<Dictionary<Ways, int>>), "{ value: [enum(Post = 0 as Post, Van = 1 as Van) => int] }")]
    [InlineData(typeof(Spare<int>), "{ value: int }", "{ other: int, value: int }")]
    public void Compatible_change_is_no_finding(Type code, params string[] stored) => Assert.Empty(ChangesOf(code, stored));

    [Theory]
    [InlineData(typeof(Box<int>), "'Value' is stored as long, but would be read as int", "{ value: long }")]
    [InlineData(typeof(Box<int>), "'Value' is stored as int or null", "{ value: int? }")]
    [InlineData(typeof(Box<double>), "'Value' is stored as decimal", "{ value: decimal }")]
    [InlineData(typeof(Box<int[]>), "would be read as a list", "{ value: int }")]
    [InlineData(typeof(Box<int>), "'Value' is new", "{ }")]
    [InlineData(typeof(Spare<string>), "'Other' is new and \"value\" is gone", "{ value: int }")]
    [InlineData(typeof(Spare<long>), "[JsonPropertyName(\"value\")]", "{ value: int }")]
    [InlineData(typeof(Spare<int>), "[JsonPropertyName(\"value\")]", "{ value: int }", "{ }")]
    [InlineData(typeof(Box<List<Box<int>>>), "'Value[].Value' is read from \"value\"", "{ value: [{ count: int }] }")]
    [InlineData(typeof(Box<Dictionary<string, Ways>>), "Ways.Van as 1, which would be read as Ways.Post",
        "{ value: [string => enum(Van = 1)] }")]
    [InlineData(typeof(Box<Way>), "Way.Ship as 1, which would be read as Way.Van", "{ value: enum(Post = 0, Ship = 1) }")]
    [InlineData(typeof(Box<Way>), "an undefined value", "{ value: enum(Van = 7) }")]
    [InlineData(typeof(Box<Way>), "is stored as an enum by name", "{ value: enum(Post = 0 as Post) }")]
    [InlineData(typeof(Named<Way>), "\"Ship\", which no longer names a member of Way", "{ value: enum(Ship = 1 as Ship) }")]
    [InlineData(typeof(Box<Method>), "\"cash\", which no longer names a [JsonDerivedType]", "{ value: { } by $type (cash: { }) }")]
    [InlineData(typeof(Box<Method>), "'Value(Card).Way' is new", "{ value: { } by $type (card: { }) }")]
    [InlineData(typeof(Box<Method>), "chosen by \"kind\"", "{ value: { } by kind (card: { }) }")]
    public void Incompatible_change_names_the_member(Type code, string finding, params string[] stored) =>
        Assert.Contains(finding, Assert.Single(ChangesOf(code, stored)).Text, StringComparison.Ordinal);

    private static Shape Of(Type type) => new ContractShapes(s_json).Of(type);

    private static IReadOnlyList<ShapeChange> ChangesOf(Type code, params string[] stored) =>
        ShapeComparison.Of(stored.Select(text => ShapeParser.TryParse(text)!), Of(code));
}
