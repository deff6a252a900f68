using Daybook.Core.Rpc;
using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>The claims that a process puts into every frame.</summary>
public sealed class OwnClaimsTests
{
    private static readonly ClusterSettings s_spread = new() { Partitions = 6, IsSpread = true, FaultEvery = TimeSpan.FromSeconds(0.3) };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Claims_are_not_built_again_while_nothing_changes(bool hasOneOwner) => SimulatedCluster.Explore(
        1, RouteTests.Register,
        async cluster =>
        {
            var node = (await cluster.RestAsync()).Node;
            var first = node.Claims;

            await cluster.SendAsync(new Write("register", 1));

            Assert.False(first.IsEmpty);
            Assert.True(first.Bits.Overlaps(node.Claims.Bits));
        },
        s_spread with { IsSpread = !hasOneOwner, Forwards = hasOneOwner, FaultEvery = Timeout.InfiniteTimeSpan });

    [Fact]
    public void Claims_follow_every_start_takeover_loss_and_stop() => SimulatedCluster.Explore(
        3, RouteTests.Register,
        async cluster =>
        {
            var seen = new HashSet<Claim>();
            for (var step = 0; step < 3000; step++)
            {
                if (step % 200 == 100)
                    _ = cluster.Nodes[step % 3].GiveAwayAsync(new PartitionId(cluster.Random.Next(6)), TimeSpan.FromSeconds(0.2));
                foreach (var book in cluster.Books)
                    seen.UnionWith(book.Engine.Router.Map.All.Select(partition => CheckedClaim(book, partition)));
                await Task.Delay(TimeSpan.FromMilliseconds(5), cluster.Time);
            }
            Assert.Equal(Enum.GetValues<Claim>(), seen.Order());
        },
        s_spread);

    private static Claim CheckedClaim(Book book, PartitionId partition)
    {
        var claim = book.Node.Claims[partition.Value];
        Assert.Equal(book.Engine.Router.Owns(partition), claim == Claim.Owning);
        Assert.Equal(book.Engine.Router.IsStarted(partition) || claim == Claim.Owning, claim != Claim.None);
        return claim;
    }
}
