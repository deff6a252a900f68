using Daybook.Testing.Clusters;
using Daybook.Testing.Simulation;
using Daybook.Testing.Time;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>What a failing cluster does in the background leaves most of the time to others.</summary>
[Slow]
public sealed class BackgroundShareTests
{
    private static int Seeds => Tier.Size(2, soak: 20);

    /// <summary>How many calls may follow each other without a rest.</summary>
    private const int CallsInARow = 5;

    private readonly ManualTime _clock = new();
    private readonly ProcessTiers _tiers = new(LyingUnderStore.Create());

    /// <summary>All that is read here is still in the ledgers' own store, so only the background uses the under-store.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void K9_processes_that_fail_while_ledgers_move_and_expire_leave_the_under_store_three_quarters_of_the_time(bool isSpread) =>
        SimulatedCluster.Explore(Seeds, Register, RunAsync,
            new ClusterSettings { FaultEvery = TimeSpan.FromSeconds(1), IsSpread = isSpread, Clock = _clock });

    private void Register(DaybookBuilder book)
    {
        book.AddHandlers(typeof(AlbumHandlers)).WithRetention(r => r.Category<Album>(Retention.For(TimeSpan.FromHours(1))));
        _tiers.Register(book, after: TimeSpan.FromDays(1));
    }

    private async Task RunAsync(SimulatedCluster cluster)
    {
        _tiers.Clear();
        await cluster.RunClientsAsync(4, async client =>
        {
            for (var i = 0; i < 25; i++)
            {
                await cluster.SendAsync(new Shoot($"{client}", 1, 3000)).ConfigureAwait(false);
                await Task.Delay(TimeSpan.FromMilliseconds(cluster.Random.Next(300)), cluster.Time).ConfigureAwait(false);
            }
        }).ConfigureAwait(false);
        await cluster.RestAsync().ConfigureAwait(false);
        await Task.Delay(TimeSpan.FromMinutes(1), cluster.Time).ConfigureAwait(false);
        _clock.Advance(TimeSpan.FromHours(2)); // everything expires together
        await Task.Delay(TimeSpan.FromMinutes(1), cluster.Time).ConfigureAwait(false);
        var excess = _tiers.Reached.Max(under => under.Excess);
        if (excess > DistantUnderStore.Slowest * CallsInARow)
            throw new SimulationException($"K9: the background used the under-store for {excess} more than a quarter of some time");
    }
}
