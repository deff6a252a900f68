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

    [Theory, InlineData(typeof(Tuple<decimal?, (Guid, string)>), true), InlineData(typeof(Tuple<int[]>), false)]
    public void Flat_types_have_only_values_and_strings(Type type, bool isFlat) => Assert.Equal(isFlat, ObjectLayout.Of(type).IsFlat);
}
