using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Daybook.Core.Model;

namespace Daybook.Core.Tests.Heads;

public sealed class ObjectSizeTests
{
    [Fact]
    public void Long_cycle_is_counted_once() =>
        Assert.InRange(ObjectSize.Of(new LinkedList<long>(new long[50_000]), int.MaxValue), 50_000 * 48, 50_010 * 48);

    [Fact]
    public void Objects_behind_private_fields_and_structs_count_up_to_the_limit()
    {
        var state = Enumerable.Range(0, 100).ToDictionary(key => key, _ => new string('x', 1000));

        Assert.InRange(ObjectSize.Of(state, int.MaxValue), 200_000, 220_000);
        Assert.Equal(10_000, ObjectSize.Of(state, 10_000));
    }

    [Fact]
    public void Extent_sees_collections_behind_structs_interfaces_and_objects()
    {
        Func<int[], object>[] shapes =
        [
            items => Tuple.Create(items.ToImmutableArray()),
            items => Tuple.Create<ImmutableArray<int>?>(items.ToImmutableArray()),
            items => Tuple.Create(items.ToImmutableDictionary(item => item)),
            items => Tuple.Create<IReadOnlyList<int>>(items),
            items => Tuple.Create(Tuple.Create(items.ToHashSet())),
            items => (1, items.ToImmutableList()),
        ];

        Assert.All(shapes, shape => Assert.Equal(1600, ObjectExtent.Of(shape([.. Enumerable.Range(0, 100)]), ObjectExtent.Depth)));
    }

    [Fact]
    public void Extent_ends_at_cycles_and_missing_values()
    {
        var cycle = new StrongBox<(object? Self, string? Text, ImmutableArray<int> Items, (string, int)? Pair)>();
        cycle.Value.Self = cycle;

        Assert.Equal(0, ObjectExtent.Of(cycle, ObjectExtent.Depth));
    }
}
