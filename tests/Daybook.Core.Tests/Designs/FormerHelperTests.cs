using Daybook.Core.Tests.Engine;
using static Daybook.Core.Tests.Designs.Carts;

namespace Daybook.Core.Tests.Designs;

/// <summary>Helpers that look like handlers.</summary>
public sealed class FormerHelperTests
{
    [Fact]
    public async Task Helpers_named_Handle_get_no_commands_and_register_no_states()
    {
        var builder = new DaybookBuilder().UseMemory().AddHandlers(typeof(Old));
        var model = builder.BuildModel();
        await using var book = await builder.OpenAsync();

        Assert.Equal([typeof(Open)], model.Commands.Select(command => command.CommandType));
        Assert.Equal([typeof(Tab)], model.Aggregates.Select(aggregate => aggregate.StateType));
        var error = await Assert.ThrowsAsync<DaybookException>(async () => await book.Send(new Step("a")));
        Assert.Contains("[DaybookHandler]", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Marked_method_is_a_handler()
    {
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(Marked)).OpenAsync();
        Assert.IsType<Outcome.Accepted>(await book.Send(new Step("a")));
    }

    internal sealed record Open(string Tab);

    internal sealed record Step(string Tab);

    internal sealed record Seat((int, int) Tab);

    internal sealed record Foreign(string Tab);

    internal sealed record Tab(int Count)
    {
        public static Tab Create(Started e) => new(1);

        public Tab Apply(Added e) => new(Count + e.Count);
    }

    [Aggregate("tab")]
    internal sealed class MartenTab(Started e)
    {
        public string Owner { get; } = e.Owner;
    }

    internal abstract class Rules
    {
        public static Decision Handle(Start c, Tab? cart) => Decision.Nothing;

        public static Decision Handle(Seat c, Tab? tab) => Decision.Nothing;

        public static Decision Handle(Foreign c, Constructed tab) => Decision.Nothing;
    }

    internal sealed class Old : Rules
    {
        public static Decision Handle(Open c, Tab? tab) => Decision.Emit(Handle(new Step(c.Tab), tab)).And(new Added(5));

        /// <summary>Uses the methods as helpers.</summary>
        public static object[] Preview(Tab tab, CommandContext context) =>
        [
            Handle(new Start(1), tab), Handle(new Seat((1, 1)), tab), Handle(new Foreign("a"), null!), Handle(new Step("a"), tab, context),
            Handle((Add)null!, null!),
        ];

        public static Started Handle(Step c, Tab? tab) => new(c.Tab);

        public static Started[] Handle(Step c, Tab? tab, CommandContext context) => [];

        public static Added Handle(Add c, MartenTab cart) => new(1);
    }

    private static class Marked
    {
        public static Decision Handle(Open c, Tab? tab) => Decision.Nothing;

        [DaybookHandler]
        public static Started Handle(Step c, Tab? tab) => new(c.Tab);
    }
}
