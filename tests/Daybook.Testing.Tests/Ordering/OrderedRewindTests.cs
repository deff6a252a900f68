using Daybook.Embedded;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Testing.Clusters;
using Daybook.Tiering;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>Rewinds a reaction that runs by command, over transactions that have overtaken each other.</summary>
[Slow]
public sealed class OrderedRewindTests
{
    private const string Reaction = "reaction:listener";

    private static readonly string[] s_patterns = ["01", "21", "0", "1021", "10"];

    [Theory, InlineData(1, false), InlineData(2, true)]
    public void Rewind_repeats_whole_commands_from_the_target_on(int seed, bool byTime) => Run(seed, async (cluster, all) =>
    {
        var admin = cluster.Nodes[0].Book!.Admin;
        var hasSkipped = false;
        foreach (var target in all.GroupBy(each => each.Rang.Command).Select(command => command.Last()))
        {
            var time = target.Recorded.Metadata.Time;
            var expected = all.SkipWhile(each => byTime ? each.Recorded.Metadata.Time < time : each.Rang.Command != target.Rang.Command);
            await admin.PauseConsumerAsync(Reaction).ConfigureAwait(false);
            var preview = byTime
                ? await admin.PreviewRewindAsync(Reaction, time).ConfigureAwait(false)
                : await admin.PreviewRewindAsync(Reaction, target.Recorded.Position).ConfigureAwait(false);
            await admin.RewindReactionAsync(preview).ConfigureAwait(false);

            Assert.Equal(expected.Select(each => each.Rang), await ResumeAsync(cluster).ConfigureAwait(false));
            Assert.Equal(expected.Count(), preview.Events);
            hasSkipped |= preview.Shares.Any(share => share.Ahead.Count > 0);
        }
        Assert.True(hasSkipped, "No transaction has overtaken another.");
    });

    /// <summary>Each step starts with records that are handled ahead of the checkpoint.</summary>
    [Fact]
    public void Successive_rewinds_count_one_command_each_and_survive_a_crash() => Run(3, async (cluster, all) =>
    {
        var admin = cluster.Nodes[0].Book!.Admin;
        await admin.PauseConsumerAsync(Reaction).ConfigureAwait(false);
        Assert.Equal(0, (await admin.PreviewRewindAsync(Reaction, DateTimeOffset.MaxValue).ConfigureAwait(false)).Events);
        var expected = new List<Rang>();
        foreach (var command in all.GroupBy(each => each.Rang.Command).Reverse())
        {
            var preview = await admin.PreviewRewindAsync(Reaction, command.First().Recorded.Position).ConfigureAwait(false);
            await admin.RewindReactionAsync(preview).ConfigureAwait(false);
            await admin.RewindReactionAsync(preview).ConfigureAwait(false);
            Assert.Equal(command.Count(), preview.Events);
            expected.InsertRange(0, command.Select(each => each.Rang));
            if (expected.Count > all.Count / 2 && preview.Shares.Any(share => share.Ahead.Count > 0))
                break;
        }
        cluster.Nodes[1].Crash();
        await cluster.SendAsync(new Peal(0, 1, 2, "0", 100)).ConfigureAwait(false);

        Assert.InRange(expected.Count, 1, all.Count - 1);
        Assert.Equal([.. expected, new(100, 0)], await ResumeAsync(cluster).ConfigureAwait(false));
    });

    /// <summary>A repartitioning stores a command as several records, which have no common decision.</summary>
    [Fact]
    public async Task Position_inside_a_repartitioned_command_selects_all_of_it()
    {
        using var folder = new TemporaryFolder();
        await using (var old = await Builder("old", 2).OpenAsync())
        {
            foreach (var number in Enumerable.Range(0, 10))
                await old.SendAsync(PealOf(number), new(Guid.NewGuid()));
            await old.Admin.RepartitionAsync(new DaybookBuilder().UseEmbedded(folder["new"]), 5);
        }
        var hearing = new Hearing();
        await using var book = await Builder("new", 5).AddReaction<OrderedEar>().OpenAsync(hearing);
        await book.WaitUntilSettledAsync();
        var all = hearing.Events.Select(each => new Heard((Rang)each.Body, each.Recorded)).ToList();

        Assert.Equal(await Bells.ByCommandAsync(book), all.Select(each => each.Rang));
        foreach (var (rang, recorded) in all)
        {
            Assert.Equal(all.SkipWhile(each => each.Rang.Command != rang.Command).Count(),
                (await book.Admin.PreviewRewindAsync("ear", recorded.Position)).Events);
            Assert.Equal(all.SkipWhile(each => each.Recorded.Metadata.Time < recorded.Metadata.Time).Count(),
                (await book.Admin.PreviewRewindAsync("ear", recorded.Metadata.Time)).Events);
        }

        DaybookBuilder Builder(string name, int partitions) => new DaybookBuilder().UseEmbedded(folder[name]).AddHandlers(typeof(Peals))
            .Configure(options => options.Partitions = partitions);
    }

    private static Peal PealOf(int number) => new(number * 3, (number * 3) + 1, (number * 3) + 2, s_patterns[number % 5], number);

    /// <summary>Runs a test once the reaction has handled concurrent commands. The test gets their events, by command.</summary>
    private static void Run(int seed, Func<SimulatedCluster, List<Heard>, Task> test)
    {
        SimulatedCluster.Run(seed, new DaybookBuilder().AddHandlers(typeof(Peals)).AddReaction<Listener>(), RunAsync, new()
        {
            Nodes = 3, Partitions = 4, IsSpread = true, HasLinks = true, KeepsOptions = true, LosesMessages = false,
            FaultEvery = Timeout.InfiniteTimeSpan, Limit = TimeSpan.FromMinutes(5),
        });

        async Task RunAsync(SimulatedCluster cluster)
        {
            Listener.Heard = [];
            foreach (var wave in Enumerable.Range(0, 15).Chunk(5))
                await Task.WhenAll(wave.Select(number => cluster.SendAsync(PealOf(number)).AsTask())).ConfigureAwait(false);
            await CaughtUpAsync(cluster).ConfigureAwait(false);
            var stored = await cluster.Nodes[0].Book!.Streams.ReadAllAsync()
                .ToDictionaryAsync(each => (Rang)each.Deserialize(), each => each.Recorded).ConfigureAwait(false);
            Assert.Equal(stored.Count, Listener.Heard.Count);
            await test(cluster, Listener.Heard.ConvertAll(each => new Heard(each, stored[each]))).ConfigureAwait(false);
        }
    }

    /// <returns>What the reaction gets from now on.</returns>
    private static async Task<List<Rang>> ResumeAsync(SimulatedCluster cluster)
    {
        Listener.Heard = [];
        await cluster.Nodes[0].Book!.Admin.ResumeConsumerAsync(Reaction).ConfigureAwait(false);
        await CaughtUpAsync(cluster).ConfigureAwait(false);
        return Listener.Heard;
    }

    private static async Task CaughtUpAsync(SimulatedCluster cluster)
    {
        do
            await Task.Delay(TimeSpan.FromSeconds(0.5), cluster.Time).ConfigureAwait(false);
        while (cluster.Books.SelectMany(book => book.Projections.Status)
            .Count(status => status is { State: ProjectionState.Running, Lag: 0 }) != 4);
    }

    private sealed record Heard(Rang Rang, RecordedEvent Recorded);
}
