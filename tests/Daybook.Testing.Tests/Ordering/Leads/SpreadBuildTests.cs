using Daybook.Testing.Clusters;
using Xunit.Abstractions;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>Twenty ordered builds on simulated silos with the real placement.</summary>
[Slow]
public sealed class SpreadBuildTests(ITestOutputHelper output)
{
    private const int Builds = 20;

    [Fact]
    public void Twelve_silos_share_the_builds_and_a_change_moves_only_those_of_one() => LeaveAndJoin(silos: 12, partitions: 96);

    [Fact, Soak]
    public void So_do_48() => LeaveAndJoin(silos: 48, partitions: 384);

    private static void Run(int silos, int partitions, LeadRecords records, Func<SimulatedCluster, Task> test) =>
        SimulatedCluster.Run(1, Choir.NewBook(), test, new()
        {
            Nodes = silos, Partitions = partitions, IsSpread = true, HasLinks = true, KeepsOptions = true, LosesMessages = false,
            FaultEvery = Timeout.InfiniteTimeSpan, WatchRecords = records.Wrap, Limit = TimeSpan.FromMinutes(2),
        });

    private static async Task UntilAsync(SimulatedCluster cluster, Func<bool> condition)
    {
        while (!condition())
            await Task.Delay(TimeSpan.FromSeconds(1), cluster.Time).ConfigureAwait(false);
    }

    private static int OwnedBy(SimulatedNode node) => node.Book!.Partitions.Count(partition => partition.IsOwned);

    /// <summary>Waits until the silos agree on a placement that has all builds, and have carried it out.</summary>
    /// <returns>The silo of each build.</returns>
    private static async Task<Dictionary<string, SimulatedNode>> PlacesAsync(SimulatedCluster cluster)
    {
        var live = cluster.Nodes.Where(node => node.Book is not null).ToList();
        await UntilAsync(cluster, () => live.TrueForAll(IsSettled) && live.Sum(node => Choir.BuildsOf(node).Count) == Builds
            && live.Select(node => NodeStatus.Read(node.Placer!.Report()).Plan).Distinct().Count() == 1).ConfigureAwait(false);
        return live.SelectMany(Choir.BuildsOf, (node, build) => (build, node)).ToDictionary();

        bool IsSettled(SimulatedNode node) => node.Placer!.Serving.Count == live.Count
            && NodeStatus.Read(node.Placer.Report()).Leads?.Length == Builds
            && node.Placer.Places.Index().All(place => node.Owns(new(place.Index)) == (place.Item == node.Address));
    }

    private void LeaveAndJoin(int silos, int partitions)
    {
        var records = new LeadRecords();
        Run(silos, partitions, records, async cluster =>
        {
            var first = await PlacesAsync(cluster).ConfigureAwait(false);
            output.WriteLine($"{records.Reads} reads and {records.Writes} attempts to write");
            var bySize = cluster.Nodes.ToLookup(node => Choir.BuildsOf(node).Count);
            var least = Builds / silos;
            Assert.Equal([least, least + 1], bySize.Select(group => group.Key).Order());
            Assert.True(bySize[least + 1].Average(OwnedBy) < bySize[least].Average(OwnedBy));
            var reads = records.Reads;
            var writes = records.Writes;

            var leaver = bySize[least + 1].First();
            leaver.Crash();
            var second = await PlacesAsync(cluster).ConfigureAwait(false);
            Assert.All(first, build => Assert.Equal(build.Value != leaver, second[build.Key] == build.Value));
            Assert.Equal(reads, records.Reads);

            leaver.Start();
            var third = await PlacesAsync(cluster).ConfigureAwait(false);
            Assert.Equal(least, third.Count(build => second[build.Key] != build.Value));
            Assert.Equal((reads + 1, writes), (records.Reads, records.Writes));

            var waits = new CommandOptions { WaitFor = [.. third.Keys] };
            var outcome = await leaver.Book!.SendAsync(new RingBoth(1, 2, 1), cluster.NewId(), waits).ConfigureAwait(false);
            Assert.Null(Assert.IsType<Outcome.Accepted>(outcome).Behind);
        });
    }
}
