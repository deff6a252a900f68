using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>The same commands and retries mean the same on one partition and on eight. Set DAYBOOK_SEEDS to look further.</summary>
public sealed class PartitionCountTests
{
    private static readonly int s_seeds =
        int.TryParse(Environment.GetEnvironmentVariable("DAYBOOK_SEEDS"), out var seeds) ? seeds : Tier.Size(4, soak: 200);

    [Theory]
    [InlineData(1, false, null), InlineData(8, false, null), InlineData(8, true, null), InlineData(8, true, CommandIdScope.Automatic)]
    public void J5_outcomes_and_states_match_the_model_under_faults(int partitions, bool isSpread, CommandIdScope? scope) =>
        Assert.All(Failures(partitions, isSpread, scope).Take(1), Assert.Fail);

    [Theory, InlineData(false), InlineData(true)]
    public void J5_check_finds_ids_that_only_one_partition_remembers(bool isSpread) =>
        Assert.Contains("trade: ", Failures(8, isSpread, CommandIdScope.Partition).First());

    private static IEnumerable<string> Failures(int partitions, bool isSpread, CommandIdScope? scope)
    {
        var book = new DaybookBuilder().AddHandlers(typeof(Trade))
            .Configure(options => options.Partitions = partitions)
            .Configure(options => options.CommandIdScope = scope ?? options.CommandIdScope);
        var settings = new ClusterSettings { IsSpread = isSpread, KeepsOptions = true };
        var checksAll = scope is null;
        return Enumerable.Range(0, s_seeds)
            .Select(seed => Record.Exception(() => SimulatedCluster.Run(
                seed, book, cluster => new TradeRun(cluster, seed, checksAll || !isSpread).RunAsync(), settings)))
            .OfType<Exception>().Select(failure => failure.Message);
    }
}
