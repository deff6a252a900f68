using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Reflection;
using System.Reflection.Emit;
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
        Assert.Equal(".Cache", Exact(new Node { Cache = 1 }, new Node()));
    }

    [Fact]
    public void Only_the_types_of_Orleans_itself_are_trusted()
    {
        var cart = Emit("Count");

        Assert.Equal(".Count", Difference(Make(cart, 1), Make(cart, 0)));
        Assert.NotNull(Difference(new GrainState<int>(1), new GrainState<int>(0)));
        Assert.Equal(ValueKind.Trusted, ValueShape.Of(GrainId.Create("a", "b")).Kind);
    }

    [Fact]
    public void Exact_copy_keeps_the_classes_and_comparers_of_collections()
    {
        Dictionary<string, int> caseless = new(StringComparer.OrdinalIgnoreCase), plain = [];

        Assert.Equal(".Comparer", Exact(caseless, plain));
        Assert.Equal(".Comparer", Exact(new HashSet<string>(caseless.Comparer), new HashSet<string>()));
        Assert.Equal(".Comparer", Exact(new SortedSet<string>(StringComparer.Ordinal), new SortedSet<string>()));
        Assert.Equal(".KeyComparer", Exact(ImmutableHashSet.Create(caseless.Comparer), ImmutableHashSet<string>.Empty));
        Assert.Equal(".Dictionary.Comparer", Exact(new ReadOnlyDictionary<string, int>(caseless), plain.AsReadOnly()));
        Assert.Equal("", Exact(new SortedDictionary<string, int>(), plain));
        Assert.Null(Exact(caseless, new Dictionary<string, int>(caseless.Comparer)));
        Assert.Null(Exact(new Dictionary<string, int>(StringComparer.Ordinal), plain));
    }

    [Fact]
    public void Exact_copy_shares_the_same_mutable_objects()
    {
        var (list, node, other, added) = (new List<int>(), new Node(), new Node(), new Added(1));

        Assert.Equal(".Item2 (shared with another member)", Exact((list, list), (new List<int>(), new List<int>())));
        Assert.Equal(".Item2 (shared with another member)", Exact((new Node(), new Node()), (node, node)));
        Assert.Null(Exact((node, node), (other, other)));
        Assert.Null(Exact((added, added), (new Added(1), new Added(1))));
        Assert.Null(Exact(Ring(1), Ring(1)));
    }

    [Fact]
    public void Layout_changes_with_the_members_of_derived_types_and_the_numbers_of_enums()
    {
        Assert.Equal(LayoutWith(Make(Emit("Radius"), 1)), LayoutWith(Make(Emit("Radius"), 2)));
        Assert.NotEqual(LayoutWith(Make(Emit("Radius"), 1)), LayoutWith(Make(Emit("Diameter"), 1)));
        Assert.Equal(LayoutWith(Colors(red: 1)), LayoutWith(Colors(red: 1)));
        Assert.NotEqual(LayoutWith(Colors(red: 1)), LayoutWith(Colors(red: 2)));

        static string LayoutWith(object item) =>
            TypeLayout.HashOf(new Dictionary<int, List<object>> { [1] = [item, Ring(1), default(ImmutableArray<int>)] });

        static Array Colors(int red)
        {
            var type = NewModule().DefineEnum("Color", TypeAttributes.Public, typeof(int));
            type.DefineLiteral("Red", red);
            return Array.CreateInstance(type.CreateType(), 0);
        }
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

    private static string? Difference(object value, object copy) => new CopyCheck(isExact: false).Difference(value, copy);

    private static string? Exact(object value, object copy) => new CopyCheck(isExact: true).Difference(value, copy);

    private static ModuleBuilder NewModule() =>
        AssemblyBuilder.DefineDynamicAssembly(new("Orleans.ShoppingCart"), AssemblyBuilderAccess.Run).DefineDynamicModule("Cart");

    /// <summary>One release of an application's class, which has one field.</summary>
    private static Type Emit(string field)
    {
        var type = NewModule().DefineType("Item", TypeAttributes.Public);
        type.DefineField(field, typeof(int), FieldAttributes.Public);
        return type.CreateType();
    }

    private static object Make(Type type, int value)
    {
        var made = Activator.CreateInstance(type)!;
        type.GetFields()[0].SetValue(made, value);
        return made;
    }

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
