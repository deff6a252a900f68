using System.Collections;
using System.Text.Json.Serialization;
using Daybook.Core.Model;
using Daybook.Core.Serialization;
using Microsoft.FSharp.Collections;

namespace Daybook.Core.Tests.States;

public sealed class OwnCollectionTests
{
    [Theory]
    [InlineData(typeof(Labels))]
    [InlineData(typeof(Counted))]
    [InlineData(typeof(IgnoresTitle))]
    [InlineData(typeof(FSharpList<string>))]
    [InlineData(typeof(FSharpSet<int>))]
    [InlineData(typeof(FSharpMap<string, FSharpList<int>>))]
    public void Collection_that_survives_JSON_is_accepted(Type type) => Assert.Empty(LossesOf(type));

    [Theory]
    [InlineData(typeof(Titled), "not 'Title'; move that member out of the collection")]
    [InlineData(typeof(Limited), "not 'limit'")]
    [InlineData(typeof(Reversing), "in another order")]
    [InlineData(typeof(OnlyEnumerable), "implement ICollection<T>")]
    [InlineData(typeof(FSharpList<(int, int)>), "tuple")]
    public void Collection_that_loses_something_is_refused_with_its_remedy(Type type, string text) =>
        Assert.Contains(text, LossesOf(type)[0], StringComparison.Ordinal);

    [Fact]
    public void Value_with_such_collections_passes_the_check_of_commands()
    {
        var map = new FSharpMap<string, int>(Enumerable.Range(0, 9).Reverse().Select(i => Tuple.Create($"{i}", i)));
        var value = new Holder(["a", "b"], ListModule.OfSeq([1, 2]), map);

        Assert.NotEmpty(new ValueCheck(typeof(Holder), new JsonEventSerializer()).Write(value));
    }

    private static IReadOnlyList<string> LossesOf(Type type) => RoundTrip.Of(type, new JsonEventSerializer().Options, isExact: true).Losses;

    private sealed record Holder(Labels Labels, FSharpList<int> List, FSharpMap<string, int> Map);

    private class Labels : ICollection<string>
    {
        public int Count => Items.Count;

        public bool IsReadOnly => false;

        protected List<string> Items { get; } = [];

        public virtual void Add(string item) => Items.Add(item);

        public void Clear() => Items.Clear();

        public bool Contains(string item) => Items.Contains(item);

        public void CopyTo(string[] array, int arrayIndex) => Items.CopyTo(array, arrayIndex);

        public bool Remove(string item) => Items.Remove(item);

        public IEnumerator<string> GetEnumerator() => Items.GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }

    private sealed class Counted : Labels
    {
        public int Letters { get; private set; }

        public override void Add(string item)
        {
            base.Add(item);
            Letters += item.Length;
        }
    }

    private sealed class IgnoresTitle : Labels
    {
        [JsonIgnore]
        public string Title { get; set; } = "";
    }

    private sealed class Titled : Labels
    {
        public string Title { get; set; } = "";
    }

    private sealed class Limited(int limit) : Labels
    {
        public Limited()
            : this(10)
        {
        }

        public override void Add(string item) => base.Add(item[..Math.Min(limit, item.Length)]);
    }

    private sealed class Reversing : Labels
    {
        public override void Add(string item) => Items.Insert(0, item);
    }

    private sealed class OnlyEnumerable : IEnumerable<int>
    {
        private readonly List<int> _items = [];

        public IEnumerator<int> GetEnumerator() => _items.GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
