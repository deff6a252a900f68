using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Testing.Clusters;
using static Daybook.Testing.Tests.Clusters.EquippedCluster;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>Work that keeps failing while every probe passes.</summary>
[Slow]
public sealed class FailingWorkTests
{
    [Theory, InlineData(true), InlineData(false)]
    public void Work_that_fails_on_the_next_node_too_stays_and_is_reported(bool isSpread)
    {
        var nodes = new EquippedCluster { Settings = new() { IsSpread = isSpread, Forwards = !isSpread } };
        nodes.Run(1, async (cluster, traffic) =>
        {
            foreach (var node in cluster.Nodes)
                nodes.LinkOf(node, Sink).Defect = ServerDefect.ReadOnly;

            await traffic.RunAsync(seconds: Tier.Size(150, soak: 600), ticksPerRound: 200).ConfigureAwait(false);

            Assert.InRange(traffic.Moves[0], 1, 2);
            Assert.Contains("another node failed", traffic.Owners[0]!.Node!.Serving.Finding, StringComparison.Ordinal);
            Assert.All(cluster.Nodes, node => Assert.Null(node.Node!.WhyNotReady));
        });
    }

    [Theory, InlineData(true, 2), InlineData(false, 3), Soak]
    public void Replaced_silo_tries_again_after_two_minutes_and_then_waits_longer(bool isRepaired, int moves)
    {
        var silos = new EquippedCluster();
        silos.Run(2, async (_, traffic) =>
        {
            var bad = traffic.Owners[0]!;
            silos.LinkOf(bad, Broker).Fault = LinkFault.Refused;
            await traffic.RunAsync(seconds: 100, ticksPerRound: 200).ConfigureAwait(false);
            Assert.Contains("news", bad.Node!.WhyNotReady, StringComparison.Ordinal);

            silos.LinkOf(bad, Broker).Fault = isRepaired ? LinkFault.None : LinkFault.Refused;
            await traffic.RunAsync(seconds: 240, ticksPerRound: 200).ConfigureAwait(false);

            Assert.Equal((isRepaired, moves), (bad.IsOwner, traffic.Moves[0]));
        });
    }

    [Fact]
    public void Failing_handlers_projections_and_reactions_move_nothing() =>
        new EquippedCluster { Configure = b => b.AddProjection<Failing, Pupil>().AddReaction<Retrying>() }.Run(3, async (_, traffic) =>
        {
            var round = 0;
            traffic.Extra = () => new Enroll("one", ++round % 2 == 0 ? null : "bad");

            await traffic.RunAsync(seconds: 40).ConfigureAwait(false);

            Assert.NotEmpty(traffic.Failures);
            Assert.Equal(0, traffic.Moves.Max());
        });

    [Projection("failing")]
    public sealed class Failing : IDocumentProjection<Pupil>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Enrolled { Name: "bad" } ? ["all"] : [];

        public Pupil? Apply(string key, Pupil? document, ProjectedEvent projected) => throw new InvalidOperationException();
    }

    [Reaction("retrying")]
    public sealed class Retrying : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Enrolled { Name: "bad" };

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => throw new TimeoutException();
    }
}
