using Daybook.Testing.Clusters;

namespace Daybook.Core.Tests.Timers;

/// <summary>A process of an aggregate, a reaction and a timer, on clusters whose processes fail.</summary>
[Slow]
public sealed class ProcessTests
{
    [Fact]
    public void J5_order_ends_paid_and_shipped_or_failed_and_refunded() => SimulatedCluster.Explore(
        Tier.Size(4, soak: 60), book => book.AddHandlers(typeof(OrderHandlers)).AddReaction<OrderSteps>().AddTimers(), async cluster =>
        {
            await cluster.RunClientsAsync(4, async client =>
            {
                await cluster.SendAsync(new Place($"plain{client}", 10));
                await cluster.SendAsync(new Place($"rare{client}", 10));
                await cluster.SendAsync(new Place($"dear{client}", 5000));
            });
            await cluster.RestAsync();
            await Task.Delay(TimeSpan.FromMinutes(36), cluster.Time); // clocks differ by up to ten minutes from this one
            for (var client = 1; client <= 4; client++)
            {
                Assert.True(await EndAsync(cluster, $"plain{client}") is (null, null, false) or (Stage.Paid, true, true));
                Assert.True(await EndAsync(cluster, $"rare{client}") is (null, null, false) or (Stage.Failed, false, false));
                Assert.True(await EndAsync(cluster, $"dear{client}") is (null, null, false) or (Stage.Failed, false, false));
            }
        }, new ClusterSettings { Limit = TimeSpan.FromHours(1) });

    private static async Task<(Stage? Stage, bool? IsCharged, bool IsShipped)> EndAsync(SimulatedCluster cluster, string order) => (
        (await cluster.ReadAsync<Order>(order)).State?.Stage,
        (await cluster.ReadAsync<Payment>(order)).State?.IsCharged,
        (await cluster.ReadAsync<Shipment>(order)).State is not null);
}
