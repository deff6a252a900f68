namespace Daybook.Core.Tests.Engine;

public class DecisionTests
{
    [Fact]
    public void More_events_belong_to_the_aggregate_of_the_last_one()
    {
        var decision = Decision.On("from").Emit("a").Cancel("hold").On("to").Emit("b").And("c");
        Assert.Equal(["from", "from", "to", "to"], Enumerable.Range(0, decision.Count).Select(i => decision[i].Key));
        Assert.Null(Decision.Emit("a").And("b")[1].Key);
    }

    [Fact]
    public void Emitting_all_keeps_the_order()
    {
        var decision = Decision.EmitAll(["a", "b", "c"]).And("d");
        Assert.Equal(["a", "b", "c", "d"], Events(decision));
    }

    [Fact]
    public void Emitting_no_event_is_nothing() => Assert.Same(Decision.Nothing, Decision.EmitAll([]));

    [Fact]
    public void Decisions_that_go_on_from_one_do_not_see_each_others_events()
    {
        var stem = Decision.Emit("a").And("b");
        var (left, right) = (stem.And("left"), stem.And("right"));
        Assert.Equal(["a", "b"], Events(stem));
        Assert.Equal(["a", "b", "left", "more"], Events(left.And("more")));
        Assert.Equal(["a", "b", "right"], Events(right));
    }

    [Fact]
    public void Long_chain_allocates_in_proportion_to_its_length()
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        var decision = Decision.Nothing;
        for (var i = 0; i < 20_000; i++)
            decision = decision.On("key").Emit("event");
        Assert.Equal(20_000, decision.Count);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 20_000 * 200);
    }

    [Fact]
    public void Null_event_or_key_and_an_index_outside_are_refused()
    {
        Assert.Throws<ArgumentNullException>(() => Decision.Emit(null!));
        Assert.Throws<ArgumentNullException>(() => Decision.On(null!).Emit("event"));
        Assert.Throws<ArgumentNullException>(() => Decision.Nothing.On("key").Emit(null!));
        Assert.Throws<ArgumentNullException>(() => Decision.EmitAll(null!));
        Assert.Throws<ArgumentOutOfRangeException>(() => Decision.Nothing[0]);
        Assert.Throws<ArgumentOutOfRangeException>(() => Decision.Emit("a").And("b")[2]);
    }

    [Fact]
    public void Rejection_with_half_a_surrogate_pair_is_an_error()
    {
        Assert.Contains("reason of a rejection", Assert.Throws<DaybookException>(() => Decision.Reject("a\ud800")).Message);
        Assert.Contains("detail of a rejection", Assert.Throws<DaybookException>(() => Decision.Reject("a", "b\udc00")).Message);
        Assert.Equal("\ud83d\ude00", Decision.Reject("a", "\ud83d\ude00").Detail);
    }

    private static IEnumerable<object> Events(Decision decision) => Enumerable.Range(0, decision.Count).Select(i => decision[i].Event);
}
