using Daybook.Projections;
using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>An ordered projection and an ordered reaction that an operator controls on simulated silos.</summary>
[Slow]
public sealed class PausedClusterTests
{
    private const string Reaction = "reaction:listener", Projection = "chain";

    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public void Pause_holds_on_every_silo_through_crashes_and_moves(int seed) => Run(seed, async cluster =>
    {
        await RingAsync(cluster, 0, 12).ConfigureAwait(false);
        await CaughtUpAsync(cluster).ConfigureAwait(false);
        var heard = Listener.Heard!.Count;

        await cluster.Nodes[1].Book!.Admin.PauseConsumerAsync(Reaction).ConfigureAwait(false);
        await cluster.Nodes[2].Book!.Admin.PauseConsumerAsync(Projection, "Ticket 7").ConfigureAwait(false);
        await RingAsync(cluster, 12, 12).ConfigureAwait(false);
        await AssertBehindAtOnceAsync(cluster).ConfigureAwait(false);
        cluster.Nodes.First(node => node.Owns(default)).Crash();
        await RingAsync(cluster, 24, 12).ConfigureAwait(false);
        cluster.Nodes.Single(node => node.Book is null).Start();
        await UntilAsync(cluster, () => cluster.Nodes.All(node => node.IsOwner) && AreAll(cluster, ProjectionState.Paused))
            .ConfigureAwait(false);
        await AssertBehindAtOnceAsync(cluster).ConfigureAwait(false);

        Assert.Equal(heard, Listener.Heard.Count);
        Assert.All(cluster.Books, book => Assert.Contains($"consumer {Projection}", ProgressWatch.FindingsOf(book)));
        foreach (var book in cluster.Books.ToList())
            Assert.Equal([Projection, Reaction], (await book.Admin.ListPausedConsumersAsync().ConfigureAwait(false)).Select(p => p.Name));

        await cluster.Nodes[0].Book!.Admin.ResumeConsumerAsync(Reaction).ConfigureAwait(false);
        await cluster.Nodes[1].Book!.Admin.ResumeConsumerAsync(Projection).ConfigureAwait(false);
        Assert.Null(await BehindAsync(cluster, cluster.Nodes[2].Book!).ConfigureAwait(false));
        await CaughtUpAsync(cluster).ConfigureAwait(false);
        Assert.Equal(await Bells.ByCommandAsync(cluster.Nodes[0].Book!).ConfigureAwait(false), Listener.Heard);
    });

    /// <summary>The partitions return to a silo that remembers their progress from before the rewind.</summary>
    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public void Rewind_to_a_position_repeats_the_rest_of_the_order_after_partitions_have_moved(int seed) => Run(seed, async cluster =>
    {
        await RingAsync(cluster, 0, 30).ConfigureAwait(false);
        await CaughtUpAsync(cluster).ConfigureAwait(false);
        var book = cluster.Nodes[0].Book!;
        var events = await book.Streams.ReadAllAsync().ToListAsync().ConfigureAwait(false);
        var first = events.FindIndex(each => each.Deserialize() is Rang { Command: 11 });
        await book.Admin.PauseConsumerAsync(Reaction).ConfigureAwait(false);
        var away = cluster.Nodes[1];
        away.Cut(TimeSpan.FromSeconds(40));
        await UntilAsync(cluster, () => !away.IsOwner).ConfigureAwait(false);
        await RingAsync(cluster, 30, 12).ConfigureAwait(false);

        var preview = await book.Admin.PreviewRewindAsync(Reaction, events[first].Recorded.Position).ConfigureAwait(false);
        await book.Admin.RewindReactionAsync(preview).ConfigureAwait(false);
        await UntilAsync(cluster, () => away.IsOwner).ConfigureAwait(false);
        Listener.Heard!.Clear();
        await book.Admin.ResumeConsumerAsync(Reaction).ConfigureAwait(false);
        await CaughtUpAsync(cluster).ConfigureAwait(false);

        var rest = (await Bells.ByCommandAsync(book).ConfigureAwait(false)).SkipWhile(each => each.Command != 11).ToList();
        Assert.Equal(rest.Count(each => each.Command < 30), preview.Events);
        Assert.Equal(rest, Listener.Heard);
    });

    private static void Run(int seed, Func<SimulatedCluster, Task> test)
    {
        var book = new DaybookBuilder().AddHandlers(typeof(Bells)).AddReaction<Listener>().AddProjection<ChainProjection, Chain>();
        SimulatedCluster.Run(seed, book, ListenAsync, new()
        {
            Nodes = 3, Partitions = 6, IsSpread = true, HasLinks = true, KeepsOptions = true, LosesMessages = false,
            FaultEvery = Timeout.InfiniteTimeSpan, Limit = TimeSpan.FromMinutes(3),
        });

        Task ListenAsync(SimulatedCluster cluster)
        {
            Listener.Heard = [];
            return test(cluster);
        }
    }

    private static async Task RingAsync(SimulatedCluster cluster, int first, int count)
    {
        foreach (var number in Enumerable.Range(first, count))
            await cluster.SendAsync(new RingBoth(number % 12, (number + 5) % 12, number)).ConfigureAwait(false);
    }

    private static async Task AssertBehindAtOnceAsync(SimulatedCluster cluster)
    {
        foreach (var book in cluster.Books.ToList())
        {
            var began = cluster.Time.GetTimestamp();
            Assert.Equal([Projection], await BehindAsync(cluster, book).ConfigureAwait(false));
            Assert.InRange(cluster.Time.GetElapsedTime(began), TimeSpan.Zero, new ProjectionOptions().ReplyTimeout / 2);
        }
    }

    private static async Task<IReadOnlyList<string>?> BehindAsync(SimulatedCluster cluster, Book book)
    {
        var waits = new CommandOptions { WaitFor = [Projection] };
        var outcome = await book.SendAsync(new RingBoth(1, 2, cluster.Random.Next()), cluster.NewId(), waits).ConfigureAwait(false);
        return Assert.IsType<Outcome.Accepted>(outcome).Behind;
    }

    /// <summary>Waits until both have handled all events, and their progress is in the book.</summary>
    private static async Task CaughtUpAsync(SimulatedCluster cluster)
    {
        await Task.Delay(TimeSpan.FromSeconds(1), cluster.Time).ConfigureAwait(false);
        await UntilAsync(cluster, () => AreAll(cluster, ProjectionState.Running) && StatusOf(cluster).All(status => status.Lag == 0))
            .ConfigureAwait(false);
        await Task.WhenAll(cluster.Books.Select(book => book.Engine.Progress.FlushAsync(default))).ConfigureAwait(false);
    }

    private static IEnumerable<ProjectionStatus> StatusOf(SimulatedCluster cluster) =>
        cluster.Books.SelectMany(book => book.Projections.Status);

    private static bool AreAll(SimulatedCluster cluster, ProjectionState state) =>
        StatusOf(cluster).Count(status => status.State == state) == 12;

    private static async Task UntilAsync(SimulatedCluster cluster, Func<bool> condition)
    {
        for (var looks = 0; !condition(); looks++)
        {
            if (looks == 400)
                Assert.Fail(string.Join("; ", StatusOf(cluster).Select(s => $"{s.Projection} {s.Partition} {s.State} {s.Lag} {s.Error}")));
            await Task.Delay(TimeSpan.FromSeconds(0.2), cluster.Time).ConfigureAwait(false);
        }
    }
}
