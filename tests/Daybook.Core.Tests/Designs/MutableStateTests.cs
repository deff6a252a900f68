using Daybook.Core.Tests.Engine;
using Daybook.Testing.Scenarios;
using static Daybook.Core.Tests.Designs.Carts;

namespace Daybook.Core.Tests.Designs;

public sealed class MutableStateTests
{
    public static TheoryData<Type> Forms => [typeof(Constructed), typeof(Blank), typeof(Queued)];

    [Theory, MemberData(nameof(Forms))]
    public async Task Only_recorded_events_change_the_cached_state(Type form)
    {
        await using var book = await Builder(form).OpenAsync();
        await book.Send(new Start(1));
        await book.Send(new Add(1, [1, 2]));

        Assert.IsType<Outcome.Rejected>(await book.Send(new Spoil(1)));
        await Assert.ThrowsAsync<DaybookException>(async () => await book.Send(new Add(1, [10, -1])));
        (await LineAsync()).Add(1000);
        await book.Send(new Add(1, [4]));

        Assert.Equal(("ann", 7), ((await LineAsync()).Owner, (await LineAsync()).Count));

        async Task<Line> LineAsync() => ((ICart)(await book.ReadTogetherAsync([(form, 1)]))[0].State!).Lines.Single();
    }

    [Theory, MemberData(nameof(Forms))]
    public void Snapshot_restores_private_members(Type form)
    {
        var (model, kept) = (Builder(form).BuildModel().Aggregate(form), (object?)null);
        Assert.True(model.TryFold(ref kept, new Started("ann"), default) && model.TryFold(ref kept, new Added(3), default));

        var line = ((ICart)model.Form.Read(model.Form.Serialized(model.Form.Open(kept)!))).Lines.Single();

        Assert.Equal(("ann", 3), (line.Owner, line.Count));
    }

    [Fact]
    public async Task Static_Apply_keeps_a_record_without_copies()
    {
        await using var book = await Builder(typeof(Immutable)).OpenAsync();
        await book.Send(new Start(1));
        await book.Send(new Add(1, [1, 2]));

        Assert.Equal(new Immutable(3), (await book.ReadAsync<Immutable>(1)).State);
        Assert.Same((await book.ReadAsync<Immutable>(1)).State, (await book.ReadAsync<Immutable>(1)).State);
    }

    [Fact]
    public Task Scenario_runs_a_mutable_class_under_faults() => Scenario.For(book => book.AddHandlers(typeof(Handlers<Constructed>)))
        .Given(1, new Started("ann")).When(new Add(1, [2])).ThenState<Constructed>(1, cart => cart.Lines[0].Count == 2).UnderFaults(20);

    private static DaybookBuilder Builder(Type form) =>
        new DaybookBuilder().UseMemory().AddHandlers(typeof(Handlers<>).MakeGenericType(form));
}
