using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Ordering;

public sealed class NackOrderTests
{
    [Fact]
    public void Nack_of_a_sole_subscriber_holds_back_the_other_partitions()
    {
        var settings = new ClusterSettings { KeepsOptions = true, LosesMessages = false, FaultEvery = Timeout.InfiniteTimeSpan };
        var handled = new List<int>();

        SimulatedCluster.Run(1, new DaybookBuilder().AddHandlers(typeof(Bells)), async cluster =>
        {
            for (var number = 0; number < 20; number++)
                await cluster.SendAsync(new Ring(number, number)).ConfigureAwait(false);
            var book = await cluster.RestAsync().ConfigureAwait(false);
            await foreach (var next in book.Streams.SubscribeAsync("bells").ConfigureAwait(false))
            {
                var number = ((Rang)next.Deserialize()).Command;
                if (number == 3 && next.Attempt < 3)
                    next.Nack("busy");
                else
                    handled.Add(number);
                if (handled.Count == 20)
                    break;
            }
        }, settings);

        Assert.Equal(Enumerable.Range(0, 20), handled);
    }
}
