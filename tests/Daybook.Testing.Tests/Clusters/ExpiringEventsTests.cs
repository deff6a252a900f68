using Daybook.Memory;
using Daybook.Testing.Clusters;
using Daybook.Tiering;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>A failing cluster whose events expire while it is used.</summary>
public sealed class ExpiringEventsTests
{
    private static int Seeds => Tier.Size(5, soak: 100);
    private int _expired;

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void K8_T13_histories_are_strictly_serializable_while_events_expire(bool isSpread, bool hasTiers)
    {
        SimulatedCluster.Explore(
            Seeds, book => Register(book, hasTiers), RunAsync,
            new ClusterSettings { FaultEvery = TimeSpan.FromSeconds(1), IsSpread = isSpread });
        Assert.InRange(_expired, Seeds, int.MaxValue);
    }

    internal static void Register(DaybookBuilder book, bool hasTiers = false)
    {
        SimulatedClusterTests.Register(book);
        book.WithRetention(r => r.Category<Till>(Retention.For(TimeSpan.FromMilliseconds(500))).Category<Listing>(Retention.Last(2)));
        if (hasTiers)
            book.WithTiers(t => t.Memory("1 MiB").Offload(new MemoryUnderStore(), after: TimeSpan.Zero)
                .Every(TimeSpan.FromMilliseconds(100)));
    }

    private async Task RunAsync(SimulatedCluster cluster)
    {
        await SimulatedClusterTests.Short(cluster);
        foreach (var till in ClusterWorkload.Tills)
            _expired += await cluster.InsistAsync(book => HasExpiredAsync(book, new StreamId($"till/{till}"))) ? 1 : 0;
    }

    private static async ValueTask<bool> HasExpiredAsync(Book book, StreamId stream)
    {
        try
        {
            await foreach (var _ in book.Streams.ReadAsync(stream, direction: ReadDirection.Backwards))
                continue;
            return false;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            return e.Message.Contains("have expired", StringComparison.Ordinal);
        }
    }
}
