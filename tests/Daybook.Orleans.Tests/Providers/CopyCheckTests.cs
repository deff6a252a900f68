using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Xml.Linq;
using Daybook.Orleans.Storage;

namespace Daybook.Orleans.Tests.Providers;

/// <summary>The check that a value has survived its serializer, and the form in which its bytes are stored.</summary>
public sealed class CopyCheckTests
{
    [Fact]
    public void Equal_values_may_differ_in_order_class_and_members_that_are_left_out()
    {
        Assert.Null(Difference(new HashSet<int> { 1, 2, 3 }, new HashSet<int> { 3, 1, 2 }));
        Assert.Null(Difference(
            new ConcurrentDictionary<int, string> { [1] = "a", [2] = "b" }, new Dictionary<int, string> { [2] = "b", [1] = "a" }));
        Assert.Null(Difference((int[])[1, 2], new List<int> { 1, 2 }));
        Assert.Null(Difference(default(ImmutableArray<int>), default(ImmutableArray<int>)));
        Assert.Null(Difference(XDocument.Parse("<a>b</a>"), XDocument.Parse("<a>b</a>")));
        Assert.Null(Difference(Ring(1), Ring(1)));
        Assert.Null(Difference(new Node { Cache = 1 }, new Node()));
    }

    [Fact]
    public void Difference_is_named_by_its_path()
    {
        Assert.Equal(".Next.Value", Difference(Ring(1), Ring(2)));
        Assert.Equal("[0]", Difference(new Stack<int>([1, 2]), new Stack<int>([2, 1])));
        Assert.Equal("[…]", Difference(new Dictionary<int, object> { [1] = 1 }, new Dictionary<int, object> { [1] = 1L }));
        Assert.Equal("", Difference(XDocument.Parse("<a>b</a>"), XDocument.Parse("<a>c</a>")));
        Assert.Equal(".Cache", new CopyCheck(allowsLeftOut: false).Difference(new Node { Cache = 1 }, new Node()));
    }

    [Theory]
    [InlineData("{ \"a\": \"é\\u00e9\\ud800\", \"a\": 1.50 }", true)]
    [InlineData("{}{}", false)]
    [InlineData("{,}", false)]
    [InlineData("{} ", false)]
    [InlineData("\"text\"", false)]
    [InlineData("", false)]
    public void Bytes_come_back_as_they_were_and_only_a_JSON_object_is_embedded(string text, bool isEmbedded)
    {
        var json = JsonSerializer.Serialize(new GrainStateWritten("a", Encoding.UTF8.GetBytes(text)));

        Assert.Equal(text, Encoding.UTF8.GetString(JsonSerializer.Deserialize<GrainStateWritten>(json)!.Data));
        Assert.Equal(isEmbedded, json.Contains("\"Data\":{", StringComparison.Ordinal));
    }

    private static string? Difference(object value, object copy) => new CopyCheck(allowsLeftOut: true).Difference(value, copy);

    private static Node Ring(int value)
    {
        var first = new Node();
        first.Next = new Node { Next = first, Value = value };
        return first;
    }

    private sealed class Node
    {
        public Node? Next { get; set; }

        public int Value { get; init; }

        [field: NonSerialized]
        public int Cache { get; init; }
    }
}
