using Daybook.Core.Rpc;
using Daybook.Projections;
using Daybook.Testing.Clusters;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>Waits and operators' calls on three simulated silos, of which one runs the build.</summary>
public sealed class SiloWaitTests
{
    private const int Commands = 36, KindAt = 17, TicketBytes = 16;

    private static readonly CommandOptions s_waits = new() { WaitFor = ["chain"] };

    private int _requests;
    private int _polls;

    [Theory, InlineData(0), InlineData(5)]
    public void Waiting_reply_makes_one_request_and_none_on_the_lead(int lead) =>
        Assert.Equal(Commands / 3 * 2, CountRequests<ChainProjection>(lead));

    [Fact]
    public void Concurrent_replies_share_their_requests_and_each_sees_its_command() => Run<ByNumber>(lead: 5, async (cluster, silos) =>
    {
        const int Clients = 60, Rounds = 10;
        var silo = silos.First(each => each != OwnerOf(silos, 5));
        await silo.SendAsync(new Ring(0, 0), cluster.NewId(), s_waits);
        _requests = 0;

        await Task.WhenAll(Enumerable.Range(0, Clients).Select(async client =>
        {
            for (var round = 1; round <= Rounds; round++)
            {
                var number = (client * Rounds) + round;
                var outcome = await silo.SendAsync(new RingBoth(100 + client, 200 + client, number), cluster.NewId(), s_waits);
                Assert.Null(Assert.IsType<Outcome.Accepted>(outcome).Behind);
                Assert.Equal(2, (await silo.ReadModel<Chain>().AllowStale().GetAsync($"{number}"))?.Count);
            }
        }));

        Assert.InRange(_requests, Rounds, Clients * Rounds / 3);
    });

    /// <summary>It has neither read models nor the book's records, and reaches the owners through a silo that owns neither the lead nor
    /// partition 0.</summary>
    [Fact]
    public void Client_finds_the_lead_with_its_first_wait()
    {
        var tried = 0;
        for (var seed = 1; seed <= 20 && tried == 0; seed++)
        {
            Run<ChainProjection>(lead: 5, async (cluster, silos) =>
            {
                if (silos.Except([OwnerOf(silos, 0), OwnerOf(silos, 5)]).ToArray() is not [var gateway])
                    return; // the placement has put the lead next to partition 0
                tried++;
                await FindLeadAsync(cluster, gateway);
            }, seed);
        }
        Assert.NotEqual(0, tried);
    }

    private async Task FindLeadAsync(SimulatedCluster cluster, Book gateway)
    {
        var client = new WaitedReplies(
            gateway.Client.Partitions, ReplySetup.None, gateway.Engine.Router.Scheduler, cluster.Time, () => NullLogger.Instance);
        for (var i = 1; i <= 5; i++)
        {
            var accepted = Assert.IsType<Outcome.Accepted>(await gateway.SendAsync(new RingBoth(i, i + 1, i), cluster.NewId()));
            _requests = 0;

            await client.ReachAsync("chain", BuildTarget.Command(accepted.Position), default);

            Assert.Equal(i == 1 ? 2 : 1, _requests);
            Assert.Equal(2 * i, (await gateway.ReadModel<Chain>().AllowStale().GetAsync(Chain.Key))!.Count);
        }
    }

    [Fact]
    public void Idle_silo_polls_the_lead_once_for_all_its_partitions() => Run<ChainProjection>(lead: 5, async (cluster, silos) =>
    {
        while (silos.SelectMany(Owned).Any(status => status.State != ProjectionState.Running))
            await Task.Delay(TimeSpan.FromSeconds(1), cluster.Time);
        _polls = 0;

        await Task.Delay(TimeSpan.FromSeconds(50), cluster.Time);

        Assert.InRange(_polls, 2 * 9, 2 * 11);
    });

    [Fact]
    public void Reply_waits_on_each_partition_for_a_build_by_record() => Assert.True(CountRequests<ByRecord>() > Commands);

    [Theory, InlineData(0), InlineData(5)]
    public void Build_stops_on_all_silos_and_resumes_at_any(int lead) => Run<ChainProjection>(lead, SkipAsync);

    [Fact]
    public void Former_owner_neither_lists_nor_resumes_a_partition() => Run<ByPartition>(lead: 0, (_, silos) =>
    {
        Assert.Contains(silos.SelectMany(silo => silo.Partitions), each => each.Epoch?.Value > 1); // it has moved at a join

        foreach (var silo in silos)
        {
            var partitions = silo.Partitions.ToLookup(each => each.IsOwned, each => each.Partition);
            Assert.Equal(partitions[true], silo.Projections.Status.Select(status => status.Partition).Distinct());
            Assert.All(partitions[false], other =>
                Assert.Equal(ErrorCode.NotOwner, Assert.Throws<DaybookException>(() => silo.Projections.Retry("chain", other)).Code));
        }
        return Task.CompletedTask;
    });

    [Fact]
    public void Wait_for_an_outcome_of_another_book_fails_on_every_silo() => Run<ChainProjection>(lead: 5, async (cluster, silos) =>
    {
        var foreign = new Outcome.Accepted(cluster.NewId(), new Position(new PartitionId(99), default), default);
        foreach (var silo in silos)
        {
            var error = await Assert.ThrowsAsync<DaybookException>(async () => await silo.Projections.WaitForAsync("chain", foreign));
            Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        }
    });

    [Fact]
    public void Replaced_owner_does_not_deny_a_command_that_it_lacks() => Run<ByPartition>(lead: 0, async (cluster, silos) =>
    {
        var former = OwnerOf(silos, 3);
        var beyond = new TransactionRpc(new Position(new PartitionId(3), new JournalOffset(1000)));
        Assert.Equal(ErrorCode.InvalidArgument, (await AskAsync()).Code);

        cluster.Nodes.Single(node => node.Book == former).ExpireUnnoticed(TimeSpan.FromMinutes(1));
        while (!silos.Any(silo => silo != former && silo.Engine.Router.Owns(beyond.Partition)))
            await Task.Delay(TimeSpan.FromMilliseconds(10), cluster.Time);

        Assert.True(former.Engine.Router.Owns(beyond.Partition));
        Assert.True((await AskAsync()).IsTransient);

        Task<DaybookException> AskAsync() =>
            Assert.ThrowsAsync<DaybookException>(async () => await beyond.ExecuteAsync(former.Engine.Local, default));
    });

    private static async Task SkipAsync(SimulatedCluster cluster, Book[] silos)
    {
        for (var bell = 0; bell < 6; bell++)
        {
            await cluster.SendAsync(new Ring(bell, -1));
            var later = await silos[bell % 3].SendAsync(new RingBoth(7, 8, 1), cluster.NewId(), s_waits);
            Assert.Equal(["chain"], Assert.IsType<Outcome.Accepted>(later).Behind);
            while (silos.SelectMany(Owned).Any(status => status.State != ProjectionState.Parked))
                await Task.Delay(TimeSpan.FromSeconds(1), cluster.Time);

            var caller = silos[bell / 2];
            caller.Projections.Skip("chain", silos.SelectMany(Owned).Single(status => status.ParkedAt is not null).ParkedAt!.Position);
            await caller.Projections.WaitForAsync("chain", later);

            Assert.Equal(2 * (bell + 1), (await caller.ReadModel<Chain>().AllowStale().GetAsync(Chain.Key))!.Count);
            while (silos.SelectMany(Owned).Any(status => status.State != ProjectionState.Running))
                await Task.Delay(TimeSpan.FromSeconds(1), cluster.Time);
        }
    }

    private static Book OwnerOf(Book[] silos, int partition) => silos.Single(silo => silo.Engine.Router.Owns(new PartitionId(partition)));

    private static IEnumerable<ProjectionStatus> Owned(Book silo) => silo.Projections.Status;

    /// <summary>Each silo sends a third of the commands. The polls for statuses are not counted: they do not depend on replies.</summary>
    private int CountRequests<TChain>(int lead = 0)
        where TChain : ChainProjection
    {
        Run<TChain>(lead, async (cluster, silos) =>
        {
            var model = OwnerOf(silos, lead).ReadModel<Chain>().AllowStale();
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

    private void Run<TChain>(int lead, Func<SimulatedCluster, Book[], Task> test, int seed = 1)
        where TChain : ChainProjection
    {
        var settings = new ClusterSettings
        {
            IsSpread = true, HasLinks = true, KeepsOptions = true, LosesMessages = false, FaultEvery = Timeout.InfiniteTimeSpan,
            WatchRecords = new LeadRecords { Entries = LeadRecords.Entry("chain", lead) }.Wrap,
            TamperWithFrame = frame =>
            {
                var letters = LetterFrame.Read(frame).Letters;
                _requests += letters.Count(IsForWait);
                _polls += letters.Count(letter => KindOf(letter) is RpcKind.OrderedBuild or RpcKind.BuildStatuses);
                return frame;
            },
        };
        SimulatedCluster.Run(seed, new DaybookBuilder().AddHandlers(typeof(Bells)).AddProjection<TChain, Chain>(), async cluster =>
        {
            while (cluster.Books.Count(each => each.Partitions.Count(partition => partition.IsOwned) is 2 or 3) < 3)
                await Task.Delay(TimeSpan.FromSeconds(5), cluster.Time);
            await cluster.RestAsync();
            await test(cluster, [.. cluster.Books]);
        }, settings);
    }

    private static RpcKind? KindOf(Letter letter) => letter switch
    {
        { Kind: LetterKind.Request, Bytes: [RpcFrame.Format, ..] and { Length: > KindAt } bytes } => (RpcKind)bytes[KindAt],
        { Kind: LetterKind.Request, Bytes: [RpcFrame.TicketFormat, ..] bytes } => (RpcKind)bytes[KindAt + TicketBytes],
        _ => null,
    };

    private static bool IsForWait(Letter letter)
    {
        if (KindOf(letter) is not { } found)
            return false;
        var decoder = new Core.Common.RecordDecoder(letter.Bytes.AsSpan(KindAt + 1));
        return found switch
        {
            RpcKind.OrderedBuild => OrderedBuildRpc.Read(ref decoder).Waits,
            var kind => kind is RpcKind.Reach or RpcKind.Transaction or RpcKind.Resolution or RpcKind.Projected or RpcKind.Atomic
                or RpcKind.Range,
        };
    }

    [Projection("chain", Order = ProjectionOrder.ByRecord)]
    private sealed class ByRecord : ChainProjection;

    [Projection("chain", Order = ProjectionOrder.ByPartition)]
    private sealed class ByPartition : ChainProjection;

    [Projection("chain")]
    private sealed class ByNumber : ChainProjection, IDocumentProjection<Chain>
    {
        IEnumerable<string> IDocumentProjection<Chain>.KeysOf(ProjectedEvent projected) => [$"{((Rang)projected.Body).Command}"];
    }
}
