using Daybook.Core.Rpc;
using Daybook.Projections;
using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>Waits and operators' calls on three simulated silos, of which one runs the build.</summary>
public sealed class SiloWaitTests
{
    private const int Commands = 36, KindAt = 17;

    private static readonly CommandOptions s_waits = new() { WaitFor = ["chain"] };

    private int _requests;

    [Fact]
    public void Waiting_reply_makes_one_request_and_none_on_the_lead() => Assert.Equal(Commands / 3 * 2, CountRequests<ChainProjection>());

    [Fact]
    public void So_does_a_reply_that_waits_for_an_atomic_projection() => Assert.Equal(Commands / 3 * 2, CountRequests<Atomic>());

    [Fact]
    public void Reply_waits_on_each_partition_for_a_build_by_record() => Assert.True(CountRequests<ByRecord>() > Commands);

    [Fact]
    public void Build_of_the_edition_stops_on_all_silos_and_resumes_at_the_owner_of_its_event() => Run<Strict>(async (cluster, silos) =>
    {
        for (var bell = 0; bell < 6; bell++)
        {
            await cluster.SendAsync(new Ring(bell, -1));
            var later = await silos[bell % 3].SendAsync(new RingBoth(7, 8, 1), cluster.NewId(), s_waits);
            Assert.Equal(["chain"], Assert.IsType<Outcome.Accepted>(later).Behind);
            while (silos.SelectMany(Owned).Any(status => status.State != ProjectionState.Parked))
                await Task.Delay(TimeSpan.FromSeconds(1), cluster.Time);

            var owner = silos.Single(silo => Owned(silo).Any(status => status.ParkedAt is not null));
            owner.Projections.Skip("chain", Owned(owner).Single(status => status.ParkedAt is not null).ParkedAt!.Position);
            await owner.Projections.WaitForAsync("chain", later);

            Assert.Equal(2 * (bell + 1), (await owner.ReadModel<Chain>().GetAsync(Chain.Key))!.Count);
            while (silos.SelectMany(Owned).Any(status => status.State != ProjectionState.Running))
                await Task.Delay(TimeSpan.FromSeconds(1), cluster.Time);
        }
    });

    private static IEnumerable<ProjectionStatus> Owned(Book silo) =>
        silo.Projections.Status.Where(status => silo.Engine.Router.Owns(status.Partition));

    /// <summary>Each silo sends a third of the commands. The polls for statuses are not counted: they do not depend on replies.</summary>
    private int CountRequests<TChain>()
        where TChain : ChainProjection
    {
        Run<TChain>(async (cluster, silos) =>
        {
            var model = silos.Single(silo => silo.Engine.Router.Owns(default)).ReadModel<Chain>();
            _requests = 0;
            for (var i = 1; i <= Commands; i++)
            {
                var outcome = await silos[i % 3].SendAsync(new RingBoth(i, i + 1, i), cluster.NewId(), s_waits);
                Assert.Null(Assert.IsType<Outcome.Accepted>(outcome).Behind);
                Assert.Equal(2 * i, (await model.GetAsync(Chain.Key))!.Count);
            }
        });
        return _requests;
    }

    private void Run<TChain>(Func<SimulatedCluster, Book[], Task> test)
        where TChain : ChainProjection
    {
        var settings = new ClusterSettings
        {
            IsSpread = true, HasLinks = true, KeepsOptions = true, LosesMessages = false, FaultEvery = Timeout.InfiniteTimeSpan,
            TamperWithFrame = frame =>
            {
                _requests += LetterFrame.Read(frame).Letters.Count(IsForWait);
                return frame;
            },
        };
        SimulatedCluster.Run(1, new DaybookBuilder().AddHandlers(typeof(Bells)).AddProjection<TChain, Chain>(), async cluster =>
        {
            while (cluster.Books.Count(each => each.Partitions.Count(partition => partition.IsOwned) is 2 or 3) < 3)
                await Task.Delay(TimeSpan.FromSeconds(5), cluster.Time);
            await cluster.RestAsync();
            await test(cluster, [.. cluster.Books]);
        }, settings);
    }

    private static bool IsForWait(Letter letter)
    {
        if (letter is not { Kind: LetterKind.Request, Bytes: [RpcFrame.Format, ..] and { Length: > KindAt } bytes })
            return false;
        var decoder = new Core.Common.RecordDecoder(bytes.AsSpan(KindAt + 1));
        return (RpcKind)bytes[KindAt] switch
        {
            RpcKind.OrderedBuild => OrderedBuildRpc.Read(ref decoder).Waits,
            var kind => kind is RpcKind.Transaction or RpcKind.Resolution or RpcKind.Projected or RpcKind.Atomic or RpcKind.Range,
        };
    }

    [Projection("chain", Atomic = true)]
    private sealed class Atomic : ChainProjection;

    [Projection("chain", Order = ProjectionOrder.ByRecord)]
    private sealed class ByRecord : ChainProjection;

    [Projection("chain"), DaybookEdition(1)]
    private sealed class Strict : ChainProjection;
}
