using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Scheduling;
using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>Silos and replicas under load, in simulated time. Their sessions last twelve seconds.</summary>
[Slow]
public sealed class QuickTakeoverTests
{
    [Theory, InlineData(true), InlineData(false)]
    public void Killed_owner_is_replaced_within_two_seconds_and_no_command_fails(bool isSpread) => Run(isSpread, async (_, traffic) =>
    {
        var failedAt = traffic.Now;
        traffic.Owners[0]!.Crash();

        await traffic.RunAsync(seconds: 6).ConfigureAwait(false);

        Assert.InRange((traffic.LastMove - failedAt).TotalSeconds, 1.5, 2);
        Assert.Empty(traffic.Failures);
        await traffic.AssertReadModelsAreCurrentAsync().ConfigureAwait(false);
    });

    [Theory, InlineData(true), InlineData(false)]
    public void Frozen_owner_is_replaced_within_four_seconds_and_no_command_fails(bool isSpread) => Run(isSpread, async (_, traffic) =>
    {
        var failedAt = traffic.Now;
        traffic.Avoided = traffic.Owners[0]!;
        traffic.Avoided.Freeze();

        await traffic.RunAsync(seconds: 6).ConfigureAwait(false);

        Assert.InRange((traffic.LastMove - failedAt).TotalSeconds, 1.5, 4);
        Assert.Empty(traffic.Failures);
        await traffic.AssertReadModelsAreCurrentAsync().ConfigureAwait(false);
    });

    /// <summary>As on ZooKeeper, a freed lease goes to the next process in line, even if that is dead.</summary>
    [Theory, InlineData(0), InlineData(1)]
    public void Replica_that_dies_with_the_owner_costs_one_more_challenge(int waiter) => Run(isSpread: false, async (cluster, traffic) =>
    {
        var failedAt = traffic.Now;
        var owner = traffic.Owners[0]!;
        cluster.Nodes.Where(node => node != owner).ElementAt(waiter).Crash();
        owner.Crash();

        await traffic.RunAsync(seconds: 8).ConfigureAwait(false);

        Assert.InRange((traffic.LastMove - failedAt).TotalSeconds, 1.5, 4);
        Assert.Empty(traffic.Failures);
    });

    /// <summary>A book stays at that level while it may have a process of 0.6.0, which trusts its session.</summary>
    [Theory, InlineData(true), InlineData(false)]
    public void Killed_owner_of_a_book_at_the_previous_level_keeps_its_partitions_until_its_session_ends(bool isSpread) =>
        Run(isSpread, async (_, traffic) =>
        {
            var failedAt = traffic.Now;
            traffic.Owners[0]!.Crash();

            await traffic.RunAsync(seconds: 20).ConfigureAwait(false);

            Assert.InRange((traffic.LastMove - failedAt).TotalSeconds, 8, 15);
            await traffic.AssertReadModelsAreCurrentAsync().ConfigureAwait(false);
        }, level: BookLevels.V06);

    /// <summary>Lost connections make every short silence suspicious, as when the certificate changes.</summary>
    [Theory, InlineData(true), InlineData(false)]
    public void Pauses_of_a_second_move_nothing_even_while_connections_are_lost(bool isSpread) => Run(isSpread, async (cluster, traffic) =>
    {
        var running = traffic.RunAsync(seconds: 3 * cluster.Nodes.Count);
        foreach (var paused in cluster.Nodes)
        {
            paused.Freeze();
            foreach (var node in cluster.Nodes)
                node.Network!.NoteLostConnection();
            await Task.Delay(TimeSpan.FromSeconds(1), cluster.Time).ConfigureAwait(false);
            paused.Heal();
            await Task.Delay(TimeSpan.FromSeconds(2), cluster.Time).ConfigureAwait(false);
        }
        await running.ConfigureAwait(false);

        Assert.Equal(0, traffic.Moves.Sum());
        Assert.Empty(traffic.Failures);
    });

    [Fact]
    public void Replicas_that_cannot_reach_each_other_leave_the_book_with_its_owner() => Run(isSpread: false, async (cluster, traffic) =>
    {
        var owner = traffic.Owners[0]!;
        owner[LinkTarget.Peers].Fault = LinkFault.Both;

        for (var tick = 0; tick < 300; tick++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), cluster.Time).ConfigureAwait(false);
            Assert.True(owner.OwnsBook);
        }
    });

    /// <summary>Its reaction has a long backlog. It keeps running, and learns of its successor only much later.</summary>
    [Fact]
    public void F4_owner_that_is_cut_off_starts_no_call_of_a_reaction_after_it_was_replaced()
    {
        var calls = new List<(SimulatedNode Node, PartitionId Partition, bool IsReplaced)>();
        SimulatedCluster? running = null;
        Run(isSpread: true, async (cluster, traffic) =>
        {
            running = cluster;
            calls.Clear();
            var owner = traffic.Owners[0]!;
            owner[LinkTarget.Peers].Fault = LinkFault.Both;
            owner[LinkTarget.Coordinator].Fault = LinkFault.Both;

            await Task.Delay(TimeSpan.FromSeconds(8), cluster.Time).ConfigureAwait(false);

            Assert.Contains(calls, call => call.Node == owner && call.Partition.Value == 0);
            Assert.Contains(calls, call => call.Node != owner && call.Partition.Value == 0);
            Assert.DoesNotContain(calls, call => call.Node == owner && call.IsReplaced);
        }, (node, book) => SlowReaction.AddTo(book, partition =>
            calls.Add((node, partition, running?.Nodes.Any(other => other != node && other.Owns(partition)) == true))));
    }

    private static void Run(
        bool isSpread, Func<SimulatedCluster, Traffic, Task> test, Action<SimulatedNode, DaybookBuilder>? add = null, Version? level = null)
    {
        var settings = new ClusterSettings
        {
            IsSpread = isSpread,
            Forwards = true,
            HasLinks = true,
            KeepsOptions = true,
            LosesMessages = false,
            RevokesLeases = true,
            FaultEvery = Timeout.InfiniteTimeSpan,
            BookOfNode = (node, _) => NewBook(book => add?.Invoke(node, book)),
            WatchRecords = records => level is null ? records : AtLevel(records, level),
        };
        SimulatedCluster.Run(seed: 1, NewBook(_ => { }), async cluster =>
        {
            var traffic = new Traffic(cluster);
            await traffic.SettleAsync().ConfigureAwait(false);
            await test(cluster, traffic).ConfigureAwait(false);
        }, settings);
    }

    /// <summary>The records are in memory, so these calls do not block.</summary>
    private static ICoordinator AtLevel(ICoordinator records, Version level)
    {
        if (records.ReadAsync(BookKeys.Naming).AsTask().Result is null)
            records.CreateAsync(BookKeys.Naming, NamingRecord.ToBytes(BookNaming.Exact, new(level))).AsTask().Wait();
        return records;
    }

    private static DaybookBuilder NewBook(Action<DaybookBuilder> add)
    {
        var book = new DaybookBuilder().Configure(options => options.Partitions = Traffic.Partitions);
        Traffic.Register(book);
        add(book);
        return book;
    }

    private sealed class SlowReaction(Action<PartitionId> called, Scheduler scheduler, TimeProvider time) : IReaction
    {
        public static void AddTo(DaybookBuilder book, Action<PartitionId> called) =>
            book.AddSideEffects("slow", typeof(SlowReaction), ReactionStart.Now, (id, checkpoints, parts) => new RegisteredReaction(
                id, new SlowReaction(called, parts.Scheduler, parts.Time), ReactionStart.Now, checkpoints, parts.Time, parts.Scheduler));

        public bool Concerns(ProjectedEvent projected) => true;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            called(context.Recorded.Position.Partition);
            await scheduler.DelayAsync(TimeSpan.FromSeconds(1), time, cancellationToken).ConfigureAwait(false);
        }
    }
}
