using Daybook.Core.Tests.Engine;
using Daybook.Servers;

namespace Daybook.Core.Tests.Remote;

/// <summary>A release adds a member to a state, and one process runs it while the other still runs the old one.</summary>
public sealed class RollingReleaseTests
{
    private const int Old = 0;
    private const int New = 1;

    private static readonly string s_onOld = TwoProcesses.KeyIn(Old, "till");
    private static readonly string s_onNew = TwoProcesses.KeyIn(New, "till");

    [Fact]
    public async Task Transactions_in_both_directions_are_decided_on_the_whole_state()
    {
        await using var books = await StartAsync();
        await FillAsync(books, s_onOld, times: 3);
        await FillAsync(books, s_onNew, times: 2);

        Assert.IsType<Outcome.Accepted>(await books[Old].Send(new Pay(s_onOld, s_onNew, 5, MostChanges: 0)));
        Assert.IsType<Outcome.Accepted>(await books[Old].Send(new Pay(s_onNew, s_onOld, 1, MostChanges: 5)));
        var rejected = Assert.IsType<Outcome.Rejected>(await books[New].Send(new Pay(s_onNew, s_onOld, 1, MostChanges: 5)));

        Assert.Equal("5 changes", rejected.Detail);
        Assert.Equal(new Before.Till(24), (await books[Old].ReadAsync<Before.Till>(s_onNew)).State);
        Assert.Equal(new After.Till(24, 4), (await books[New].ReadAsync<After.Till>(s_onNew)).State);
        Assert.Equal(new After.Till(26, 5), (await books[New].ReadAsync<After.Till>(s_onOld)).State);
        Assert.Equal(new After.Till(20, 2), (await books[New].ReadAsync<After.Till>(s_onOld, new StreamVersion(2))).State);
        Assert.Single(books.Log.Lines.Where(line => line.Contains("another shape of the state of 'till'", StringComparison.Ordinal))
            .Distinct());
    }

    [Fact]
    public async Task Read_at_one_moment_has_the_shape_of_its_process_whichever_coordinates()
    {
        await using var books = await StartAsync();
        await FillAsync(books, s_onOld, times: 3);
        await FillAsync(books, s_onNew, times: 2);

        var throughOld = await books[New].ReadTogetherAsync<After.Till>([s_onOld, s_onNew, "none"]);
        var throughNew = await books[New].ReadTogetherAsync<After.Till>([s_onNew, s_onOld]);
        var byOld = await books[Old].ReadTogetherAsync<Before.Till>([s_onNew, s_onOld]);

        Assert.Equal([new(30, 3), new(20, 2), null], throughOld.Select(till => till.State));
        Assert.Equal([new(20, 2), new(30, 3)], throughNew.Select(till => till.State));
        Assert.Equal([new(20), new(30)], byOld.Select(till => till.State));
    }

    [Fact]
    public async Task Events_of_a_long_stream_are_fetched_once()
    {
        await using var books = await StartAsync();
        await FillAsync(books, s_onOld, times: 120);

        for (var read = 0; read < 3; read++)
            Assert.Equal(new After.Till(1200, 120), (await books[New].ReadAsync<After.Till>(s_onOld)).State);

        Assert.Equal(1, books.HistoryReads);
        Assert.Equal(new After.Till(1100, 110), (await books[New].ReadAsync<After.Till>(s_onOld, new StreamVersion(110))).State);
        await FillAsync(books, s_onOld, times: 1);
        Assert.Equal(new After.Till(1210, 121), (await books[New].ReadAsync<After.Till>(s_onOld)).State);
    }

    [Fact]
    public async Task Participant_keeps_its_own_state_without_loading_it_again()
    {
        await using var books = await StartAsync();
        await FillAsync(books, s_onOld, times: 1);
        await FillAsync(books, s_onNew, times: 1);
        Assert.IsType<Outcome.Accepted>(await books[Old].Send(new Pay(s_onOld, s_onNew, 5, MostChanges: 0)));

        books.Ledgers.ThrowFromReads = _ => new IOException("No state may be loaded.");

        Assert.Equal(new After.Till(15, 2), (await books[New].ReadAsync<After.Till>(s_onNew)).State);
    }

    [Fact]
    public async Task Truncated_stream_is_read_by_the_release_with_fewer_members_and_never_gets_a_default_member()
    {
        await using var books = await StartAsync();
        foreach (var (partition, till) in new[] { (Old, s_onOld), (New, s_onNew) })
        {
            await FillAsync(books, till, times: 1200); // more than the command window
            await Wait.UntilAsync(
                async () => (await books[partition].TruncateAsync(new PartitionId(partition), new JournalOffset(200))).Value > 0,
                "the first events are deleted");
        }

        Assert.Equal(new Before.Till(12_000), (await books[Old].ReadAsync<Before.Till>(s_onNew)).State);
        var read = await Assert.ThrowsAsync<DaybookException>(async () => await books[New].ReadAsync<After.Till>(s_onOld));
        var sent = await Assert.ThrowsAsync<DaybookException>(async () => await books[New].Send(new Pay(s_onNew, s_onOld, 1, 1)));

        Assert.Equal((ErrorCode.Truncated, ErrorCode.Truncated), (read.Code, sent.Code));
        await FillAsync(books, s_onOld, times: 1); // its lock was released
    }

    [Fact]
    public async Task Lock_of_an_aggregate_that_the_participant_does_not_know_fails_its_command_and_is_logged()
    {
        await using var books = await StartAsync();
        await FillAsync(books, s_onNew, times: 1);
        var deposit = new Deposit(s_onNew, TwoProcesses.KeyIn(Old, "safe"));

        for (var attempt = 0; attempt < 3; attempt++)
            Assert.Equal(ErrorCode.UnknownType, (await Assert.ThrowsAsync<DaybookException>(() => books[New].Send(deposit).AsTask())).Code);

        Assert.Contains("safe", Assert.Single(books.Log.Lines, IsRefusal), StringComparison.Ordinal);
        await FillAsync(books, s_onNew, times: 1);
    }

    [Fact]
    public async Task Command_that_its_owner_does_not_know_is_refused_and_logged()
    {
        await using var books = await StartAsync();

        var error = await Assert.ThrowsAsync<DaybookException>(() => books[New].Send(new Deposit(s_onOld, "any")).AsTask());

        Assert.Equal(ErrorCode.UnknownType, error.Code);
        Assert.Contains(nameof(Deposit), Assert.Single(books.Log.Lines, IsRefusal), StringComparison.Ordinal);
    }

    private static bool IsRefusal(string line) => line.StartsWith("Warning: A message from another process", StringComparison.Ordinal);

    private static Task<TwoProcesses> StartAsync() => TwoProcesses.StartAsync(typeof(Before.Handlers), typeof(After.Handlers));

    private static async Task FillAsync(TwoProcesses books, string till, int times)
    {
        for (var i = 0; i < times; i++)
            Assert.IsType<Outcome.Accepted>(await books[Old].Send(new Fill(till, 10)));
    }

    private sealed record Fill(string Till, int By);

    private sealed record Pay(string From, string To, int Amount, int MostChanges);

    private sealed record Deposit(string Till, string Safe);

    private static class Before
    {
        public sealed record Till(int Amount)
        {
            public static Till Create(Changed e) => new(e.By);

            public Till Apply(Changed e) => new(Amount + e.By);
        }

        public static class Handlers
        {
            public static Decision Handle(Fill c, Till? till) => Decision.Emit(new Changed(c.By));

            public static Decision Handle(Pay c, Till from, Till to) =>
                Decision.On(c.From).Emit(new Changed(-c.Amount)).On(c.To).Emit(new Changed(c.Amount));
        }
    }

    private static class After
    {
        public sealed record Till(int Amount, int Changes)
        {
            public static Till Create(Changed e) => new(e.By, 1);

            public Till Apply(Changed e) => new(Amount + e.By, Changes + 1);
        }

        public sealed record Safe(int Amount)
        {
            public static Safe Create(Changed e) => new(e.By);
        }

        public static class Handlers
        {
            public static Decision Handle(Fill c, Till? till) => Decision.Emit(new Changed(c.By));

            public static Decision Handle(Pay c, Till from, Till to) => to.Changes >= c.MostChanges
                ? Decision.Reject("too-busy", $"{to.Changes} changes")
                : Decision.On(c.From).Emit(new Changed(-c.Amount)).On(c.To).Emit(new Changed(c.Amount));

            public static Decision Handle(Deposit c, Till till, Safe? safe) => Decision.Nothing;
        }
    }
}
