using Daybook.Testing.Clusters;
using static Daybook.Testing.Tests.Clusters.EquippedCluster;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>A second fault begins while the first one lasts.</summary>
public sealed class TwoFaultTests
{
    private readonly EquippedCluster _silos = new();

    public static IEnumerable<object[]> Pairs =>
        new object[][] { [UnderStore, Sink], [Sink, Keys], [Broker, Sink] }.Take(Tier.Size(1, soak: 3));

    [Theory, MemberData(nameof(Pairs))]
    public void Silo_that_lacks_more_than_the_others_is_replaced_until_its_repair(string general, string own) =>
        _silos.Run(0, async (cluster, traffic) =>
        {
            foreach (var node in cluster.Nodes)
                _silos.LinkOf(node, general).Fault = LinkFault.Refused;
            await traffic.RunAsync(seconds: 20, ticksPerRound: 100).ConfigureAwait(false);
            var bad = traffic.Avoided = traffic.Owners[0]!;

            _silos.LinkOf(bad, own).Fault = LinkFault.Refused;
            await traffic.RunAsync(seconds: 29, ticksPerRound: 60).ConfigureAwait(false);
            Assert.False(bad.IsOwner);
            Assert.Contains(own, bad.Node!.WhyNotReady, StringComparison.Ordinal);

            _silos.LinkOf(bad, own).Fault = LinkFault.None;
            await traffic.RunAsync(seconds: 30, ticksPerRound: 100).ConfigureAwait(false);
            Assert.Equal((true, 2), (bad.IsOwner, traffic.Moves.Max()));
        });

    [Theory, InlineData("Refused"), InlineData("Both"), Soak]
    public void Two_general_faults_and_their_repairs_move_nothing(string way) => _silos.Run(0, async (cluster, traffic) =>
    {
        var fault = Enum.Parse<LinkFault>(way);
        foreach (var (store, state) in new[] { (UnderStore, fault), (Sink, fault), (UnderStore, LinkFault.None), (Sink, LinkFault.None) })
        {
            foreach (var node in cluster.Nodes)
                _silos.LinkOf(node, store).Fault = state;
            await traffic.RunAsync(seconds: 40, ticksPerRound: 100).ConfigureAwait(false);
        }

        Assert.Equal(0, traffic.Moves.Max());
        await traffic.AssertReadModelsAreCurrentAsync().ConfigureAwait(false);
    });

    [Fact]
    public void Silo_with_another_sink_gets_no_partition_when_the_others_fall_silent() => _silos.Run(0, async (_, traffic) =>
    {
        var bad = traffic.Avoided = traffic.Owners[0]!;
        bad[LinkTarget.ReadModels].Defect = ServerDefect.OtherInstance;
        bad.Crash();
        bad.Start();

        foreach (var fault in new[] { LinkFault.None, LinkFault.Both, LinkFault.None })
        {
            bad[LinkTarget.Peers].Fault = fault;
            await traffic.RunAsync(seconds: 25, ticksPerRound: 60).ConfigureAwait(false);
        }

        Assert.Equal((false, 1), (bad.IsOwner, traffic.Moves.Max()));
        await traffic.AssertReadModelsAreCurrentAsync().ConfigureAwait(false);
    });
}
