using Daybook.Testing.Clusters;
using Xunit.Abstractions;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>Reading by transaction in a failing cluster. Set DAYBOOK_SEEDS to look further.</summary>
public sealed class TransactionFollowerTests(ITestOutputHelper output)
{
    private static readonly int s_seeds =
        int.TryParse(Environment.GetEnvironmentVariable("DAYBOOK_SEEDS"), out var seeds) ? seeds : Tier.Size(2, soak: 60);

    [Fact]
    public void Total_is_constant_after_each_transaction_of_a_book_spread_over_silos() => Explore(isSpread: true);

    [Fact, Soak]
    public void Total_is_constant_after_each_transaction_of_a_book_with_standbys() => Explore(isSpread: false);

    private void Explore(bool isSpread)
    {
        var (batched, aborted) = (0, 0);

        SimulatedCluster.Explore(s_seeds, HotAccounts.Register, async cluster =>
        {
            var run = await TransactionFollower.RunAsync(cluster).ConfigureAwait(false);
            (batched, aborted) = (batched + run.Batched, aborted + run.Aborted);
        }, new ClusterSettings { FaultEvery = Timeout.InfiniteTimeSpan, IsSpread = isSpread, Limit = HotAccounts.Limit });

        output.WriteLine($"In {s_seeds} runs, {batched} commands followed another one in a batch, and {aborted} branches were aborted.");
        Assert.True(batched > 0 && aborted > 0, $"{batched} commands were batched, and {aborted} branches aborted.");
    }
}
