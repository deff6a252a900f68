using Daybook.Coordination;
using Daybook.Core.Rpc;
using Daybook.Orleans.Partitions;
using Daybook.Orleans.Routing;
using Daybook.Scheduling;
using Daybook.Testing.Time;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Orleans.Tests.Clients;

/// <summary>What a client concludes from the responses of silos.</summary>
public sealed class ClientConnectionTests
{
    private static readonly Guid s_book = Guid.NewGuid(), s_other = Guid.NewGuid();

    [Theory, InlineData("silent"), InlineData("no owner"), InlineData("other book")]
    public async Task Book_is_not_confirmed_during_a_fault_and_is_again_afterwards(string fault)
    {
        var (time, now) = (new ManualTime(), "well");
        using var network = new Network(time);
        var connection = new ClientConnection(network, Describe, TimeSpan.FromSeconds(5), Scheduler.ThreadPool, time, NullLogger.Instance);
        Assert.NotNull(connection.WhyNotReady);
        await using var running = connection.Start((_, _, _) => { });
        await UntilAsync(() => connection.WhyNotReady is null);

        now = fault;
        await UntilAsync(() => connection.WhyNotReady is not null && connection.ConfirmAsync(default).AsTask().IsFaulted);
        var error = await Assert.ThrowsAsync<DaybookException>(() => connection.ConfirmAsync(default).AsTask());
        Assert.Equal((fault != "other book", fault != "other book"), (error.IsTransient, connection.Replaced is null));

        now = "well";
        await UntilAsync(() => connection.WhyNotReady is null && connection.ConfirmAsync(default).AsTask().IsCompletedSuccessfully);

        Task<DescribedBook> Describe(Guid? known)
        {
            network.Receive("silo", new LetterFrame(Claims.Of(1, _ => now == "no owner" ? Claim.Waiting : Claim.Owning), []).ToBytes());
            return now == "silent" ? throw new TimeoutException()
                : Task.FromResult(new DescribedBook(now == "other book" ? s_other : s_book, 1, PlacementRule.Spread, BookLevels.V07));
        }

        Task UntilAsync(Func<bool> holds) => Wait.UntilAsync(() =>
        {
            time.Advance(TimeSpan.FromSeconds(1));
            return holds();
        }, $"the client has noticed '{now}'");
    }

    [Theory, InlineData("cut off", false), InlineData("being replaced", true), InlineData("no member", true)]
    public async Task Silent_silo_fails_ready_only_if_the_cluster_leaves_it_its_partitions(string second, bool staysReady)
    {
        var time = new ManualTime();
        var checks = 0;
        var responds = false;
        using var network = new Network(time) { Silos = second == "no member" ? ["first"] : ["first", "second"] };
        var connection = new ClientConnection(network, Describe, TimeSpan.FromSeconds(5), Scheduler.ThreadPool, time, NullLogger.Instance);
        await using var running = connection.Start((_, _, _) => { });

        await CheckAsync(2);
        Assert.Null(connection.WhyNotReady);
        await CheckAsync((int)ClientReach.Patience.TotalSeconds + 2);
        Assert.Equal(staysReady, connection.WhyNotReady is null);
        Assert.Equal(!staysReady, connection.WhyNotReady?.Contains("gateway: second.", StringComparison.Ordinal) == true);
        Assert.Equal(s_book, await connection.ConfirmAsync(default));

        responds = true;
        await CheckAsync(2);
        Assert.Null(connection.WhyNotReady);

        Task<DescribedBook> Describe(Guid? known)
        {
            Claims("first", Claim.Owning, second == "being replaced" ? Claim.Waiting : Claim.None);
            if (responds)
                Claims("second", Claim.None, Claim.Owning);
            Interlocked.Increment(ref checks);
            return Task.FromResult(new DescribedBook(s_book, 2, PlacementRule.Spread, BookLevels.V07));
        }

        void Claims(string silo, params Claim[] claims) =>
            network.Receive(silo, new LetterFrame(Core.Rpc.Claims.Of(2, partition => claims[partition.Value]), []).ToBytes());

        async Task CheckAsync(int times)
        {
            for (var last = Volatile.Read(ref checks) + times; Volatile.Read(ref checks) < last;)
            {
                time.Advance(TimeSpan.FromSeconds(1));
                await running.PausedAsync();
            }
        }
    }

    [Fact]
    public async Task One_silo_with_the_known_book_outweighs_broken_silent_and_foreign_ones()
    {
        var (right, silent) = (new TaskCompletionSource<BookDescription>(), new TaskCompletionSource<BookDescription>());
        Task<BookDescription>[] bad =
            [Task.FromException<BookDescription>(new TimeoutException()), Task.FromResult(new BookDescription(s_other, 1, null))];

        var asking = Descriptions.FirstAsync(bad.Concat([silent.Task, right.Task]), silo => silo, s_book);
        right.SetResult(new BookDescription(s_book, 1, null));

        Assert.Equal(s_book, (await asking).Book);
        Assert.Equal(s_other, (await Descriptions.FirstAsync(bad, silo => silo, s_book)).Book);
        await Assert.ThrowsAsync<TimeoutException>(() => Descriptions.FirstAsync(bad[..1], silo => silo, s_book));
    }

    private sealed class Network(TimeProvider time) : ClusterNetwork(Scheduler.ThreadPool, time, NullLoggerFactory.Instance)
    {
        public object[] Silos { get; init; } = [];

        public override IEnumerable<object> Candidates() => Silos;

        protected override Task SendAsync(object peer, byte[] frame) => Task.CompletedTask;
    }
}
