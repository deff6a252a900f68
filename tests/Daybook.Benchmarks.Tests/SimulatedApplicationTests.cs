using System.Globalization;
using Daybook.Benchmarks.Simulation.Capacity;
using Xunit.Abstractions;

namespace Daybook.Benchmarks.Tests;

/// <summary>Small runs of <c>simulated-application</c>. No result depends on measured CPU time, so only a change of the code can change
/// one.</summary>
public sealed class SimulatedApplicationTests(ITestOutputHelper output)
{
    private static readonly BenchmarkArguments s_small = new()
    {
        Scenario = "simulated-application", Nodes = 4, Accounts = 200, IdScope = CommandIdScope.Automatic,
    };

    /// <summary>
    /// The bounds are a little above the counts. The larger book has no room for one more letter or write for each partition, be it for
    /// each command or every few seconds. Lower a bound when its count falls, and never raise one for a cost for each partition.
    /// </summary>
    [Theory]
    // partitions; idle frames and letters a minute; letters and writes for a lone deposit; writes a second; slow creations; moves
    [InlineData(16, 2_500, 2_500, 25, 9, 16, 0.55, 5)]
    [InlineData(48, 2_500, 2_500, 25, 10, 24, 0.55, 14)]
    public void Counts_stay_within_their_bounds(
        int partitions, int idleFrames, int idleLetters, int loneLetters, int loneWrites, int writes, double slowCreations, int moves)
    {
        var counts = ApplicationCounts.Measure(s_small with { Partitions = partitions });
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{counts} {string.Join(' ', counts.CoordinatorWritesPerSecond)}"));

        Assert.Multiple(
            () => Assert.InRange(counts.IdleFramesPerMinute, 1, idleFrames),
            () => Assert.InRange(counts.IdleLettersPerMinute, 1, idleLetters),
            () => Assert.InRange(counts.LoneLetters, 1, loneLetters),
            () => Assert.InRange(counts.LoneCoordinatorWrites, double.MinValue, loneWrites),
            () => Assert.InRange(counts.LoneQueryLetters, 2 * (s_small.Nodes - 1), 2.5 * s_small.Nodes),
            () => Assert.InRange(counts.CoordinatorWritesPerSecond.Values.Sum(), 1, writes),
            () => Assert.InRange(counts.SlowCreations, 0.01, slowCreations),
            () => Assert.InRange(counts.MovedAtJoin, 1, moves));
    }

    /// <summary>It needs a request and a response for each other silo.</summary>
    [Theory, Soak, InlineData(256), InlineData(1024)]
    public void Lone_query_on_24_silos_costs_at_most_60_letters(int partitions)
    {
        var letters = ApplicationCounts.MeasureLoneQuery(s_small with { Nodes = 24, Partitions = partitions });
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{letters}"));

        Assert.InRange(letters, 2 * 23, 60);
    }

    /// <summary>A run throws if a query lacks its client's command.</summary>
    [Fact]
    public void Clients_that_query_less_often_send_more_commands()
    {
        static ApplicationRate With(int every) => ApplicationRate.Measure(
            s_small with { Nodes = 2, Partitions = 4, InFlight = 16, QueryEvery = every }, () => TimeSpan.FromMicroseconds(10));

        var always = With(1);
        var rarely = With(10);

        Assert.Equal(0, always.Failed + rarely.Failed);
        Assert.InRange(rarely.PerSecond / always.PerSecond, 1.2, 100);
    }

    /// <summary>A new account needs only its own partition and the home of its id.</summary>
    [Fact]
    public void Dead_silo_of_twelve_slows_at_most_a_quarter_of_the_creations()
    {
        var share = ApplicationCounts.MeasureSlowCreations(s_small with { Nodes = 12, Partitions = 96 });
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{share}"));

        Assert.InRange(share, 0.01, 0.25);
    }

    [Fact]
    public void Catch_up_measures_the_whole_backlog_of_each_build()
    {
        const int Commands = 1000;

        var (events, _) = SimulatedCatchUpScenario.Measure(s_small with { Nodes = 2, Partitions = 8, Events = Commands });

        Assert.InRange(events, Commands, Club.ReadModels.Count * 3 * Commands);
    }

    /// <summary>Every work item costs the same here, instead of what it takes on this machine.</summary>
    [Fact]
    public void Rate_follows_the_cost_of_work()
    {
        static ApplicationRate With(int microseconds) => ApplicationRate.Measure(
            s_small with { Nodes = 1, Partitions = 4, InFlight = 48 }, () => TimeSpan.FromMicroseconds(microseconds));

        var cheap = With(10);
        var costly = With(1000);

        Assert.Equal(0, cheap.Failed + costly.Failed);
        Assert.InRange(cheap.PerSecond / costly.PerSecond, 3, 100);
        Assert.InRange(costly.BusyCores.Single(), cheap.BusyCores.Single(), SiloProcess.Cores + 0.1);
        Assert.InRange(costly.LateLag, cheap.LateLag, TimeSpan.MaxValue);
    }
}
