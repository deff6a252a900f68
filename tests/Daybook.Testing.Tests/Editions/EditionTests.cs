using Daybook.Servers;
using Daybook.Testing.Clusters;
using Daybook.Testing.Tests.Ordering;

namespace Daybook.Testing.Tests.Editions;

public sealed class EditionTests
{
    [Theory]
    [InlineData(typeof(Bells), 0), InlineData(typeof(Current), 1), InlineData(typeof(Current.Nested), 1)]
    [InlineData(typeof(Current.Exempt), 0)]
    public void Type_follows_the_nearest_declaration(Type type, int number) => Assert.Equal(new Edition(number), Edition.Of(type));

    [Fact]
    public async Task Unknown_edition_fails_the_start_with_the_remedy()
    {
        var error = await Assert.ThrowsAsync<DaybookException>(
            async () => await new DaybookBuilder().UseMemory().AddHandlers(typeof(Future)).OpenAsync());

        Assert.Matches("Future' declares edition 2.*update the Daybook packages", error.Message);
    }

    [Fact]
    public async Task Handlers_that_disagree_give_the_book_the_older_rules_and_a_warning()
    {
        using var log = new LogLines();

        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(Current)).AddHandlers(typeof(Peals))
            .OpenAsync(null, logging: log);

        Assert.Equal(0, book.Model.Edition.Number);
        Assert.Matches("Current.Handle.* uses edition 1, but .*Peals.Handle", Assert.Single(log.Lines, IsWarning));
    }

    [Fact]
    public async Task Behavior_without_a_declared_role_is_reported_at_startup()
    {
        using var log = new LogLines();

        await using var book = await new DaybookBuilder().UseMemory().AddBehavior<RoleCheck>().AddBehavior<DeclaredRoleCheck>()
            .OpenAsync(null, logging: log);

        Assert.Matches(@"\+RoleCheck': it checks access.*\[Authorizes\]", Assert.Single(log.Lines, IsWarning));
    }

    [Theory, InlineData(typeof(Current), true), InlineData(typeof(Bells), false)]
    public void Nack_holds_back_the_other_partitions_only_in_the_edition(Type handlers, bool keepsOrder)
    {
        var settings = new ClusterSettings { KeepsOptions = true, LosesMessages = false, FaultEvery = Timeout.InfiniteTimeSpan };
        var handled = new List<int>();

        SimulatedCluster.Run(1, new DaybookBuilder().AddHandlers(handlers), async cluster =>
        {
            for (var number = 0; number < 20; number++)
                await cluster.SendAsync(new Ring(number, number)).ConfigureAwait(false);
            var book = await cluster.RestAsync().ConfigureAwait(false);
            await foreach (var next in book.Streams.SubscribeAsync("bells").ConfigureAwait(false))
            {
                var number = ((Rang)next.Deserialize()).Command;
                if (number == 3 && next.Attempt < 3)
                    next.Nack("busy");
                else
                    handled.Add(number);
                if (handled.Count == 20)
                    break;
            }
        }, settings);

        Assert.Equal(Enumerable.Range(0, 20), handled.Order());
        Assert.Equal(keepsOrder, handled.SequenceEqual(handled.Order()));
    }

    private static bool IsWarning(string line) => line.StartsWith("Warning", StringComparison.Ordinal);

    [DaybookEdition(1)]
    private static class Current
    {
        public static Decision Handle(Ring command, Bell? bell) => Bells.Handle(command, bell);

        public static class Nested;

        [DaybookEdition(0)]
        public static class Exempt;
    }

    [DaybookEdition(2)]
    private static class Future
    {
        public static Decision Handle(Ring command, Bell? bell) => Bells.Handle(command, bell);
    }

    private class RoleCheck : ICommandBehavior
    {
        public ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken) => next(options);
    }

    [Authorizes]
    private sealed class DeclaredRoleCheck : RoleCheck;
}
