using Daybook.Core.Features;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Expiry;
using Daybook.Core.Tests.Remote;
using Daybook.Core.Tests.Subjects;
using Daybook.Core.Tests.Tenants;

namespace Daybook.Core.Tests.AsOf;

/// <summary>Reads as of a time, with each of the other features.</summary>
[Slow]
public sealed class AsOfTests
{
    private static readonly DateTimeOffset s_start = DatedBook.Start;

    [Fact]
    public async Task Time_before_the_first_event_gives_nothing_and_one_in_the_future_the_present()
    {
        await using var dated = new DatedBook();
        await dated.OpenAsync();
        await dated.FundAsync("ann");
        var (book, stream) = (dated.Book, StreamId.For("wallet", "ann"));

        Assert.Equal(new(stream, StreamVersion.None, null), await book.ReadAsOfAsync<Wallet>("ann", s_start.AddTicks(-1)));
        Assert.Null((await book.ReadAsOfAsync<Wallet>("ann", DateTimeOffset.MinValue)).State);
        Assert.Null((await book.ReadAsOfAsync<Wallet>("nobody", s_start)).State);
        Assert.Equal(await book.ReadAsync<Wallet>("ann"),
            await book.ReadAsOfAsync<Wallet>("ann", s_start.ToOffset(TimeSpan.FromHours(-7))));
        Assert.Equal([2, 0, 2], (await book.ReadTogetherAsOfAsync<Wallet>(["ann", "nobody", "ann"], DateTimeOffset.MaxValue))
            .Select(each => each.Version.Value));
    }

    [Fact]
    public async Task Transfers_that_commit_during_a_read_are_never_split()
    {
        await using var book = await Books.OpenAsync();
        string[] wallets = ["w0", "w1", "w2", "w3"];
        foreach (var wallet in wallets)
            _ = (await book.Send(new Open(wallet, int.MaxValue)), await book.Send(new Change(wallet, 1000)));
        var moving = Task.WhenAll(Enumerable.Range(0, 4).Select(async first =>
        {
            for (var i = 0; i < 500; i++)
                await book.Insist(new Move(wallets[first], wallets[(first + 1 + (i % 3)) % 4], 1));
        }));
        do
            Assert.Equal(4000,
                (await book.ReadTogetherAsOfAsync<Wallet>(wallets, DateTimeOffset.MaxValue)).Sum(each => each.State!.Amount));
        while (!moving.IsCompleted);
        await moving;
    }

    [Fact]
    public async Task Parts_of_an_old_transaction_count_together_although_their_times_differ()
    {
        var (transfer, second) = (Books.NewId(), TimeSpan.TicksPerSecond);
        DatedRecord[] parts = [new(1, transfer, 100 * second, 60 * second), new(1, transfer, 101 * second, 60 * second)];
        var cut = new AsOfCut(2, (i, point) => new(new PastState(point.Version ?? (parts[i].Time <= point.Time ? 1 : 0), null, 1)),
            (i, _) => new([parts[i]]));

        Assert.Equal([0, 0], (await cut.ReadAsync(new AsOfPoint(100 * second, 200 * second))).Select(past => past.Version));
        Assert.Equal([1, 1], (await cut.ReadAsync(new AsOfPoint(101 * second, 200 * second))).Select(past => past.Version));
    }

    [Fact]
    public async Task Snapshots_of_another_fold_are_not_used()
    {
        await using var dated = new DatedBook { Limits = limits => limits with { SnapshotEvery = 5 } };
        await dated.OpenAsync();
        await dated.FundAsync("ann");
        for (var version = 3; version <= 30; version++)
        {
            dated.Now = s_start.AddDays(version);
            await dated.AcceptAsync(new Change("ann", 1));
        }
        await dated.OpenAsync(handlers: typeof(Corrected));

        foreach (var version in new[] { 4, 15, 17, 30 })
            Assert.Equal(version - 1, (await dated.Book.ReadAsOfAsync<Corrected.Wallet>("ann", s_start.AddDays(version))).State!.Amount);
    }

    [Fact]
    public async Task State_that_needs_expired_events_is_refused_and_later_ones_are_served()
    {
        await using var meters = new MeteredBook();
        var first = meters.Time.GetUtcNow();
        await meters.OpenAsync();
        await meters.FillAsync(3);
        meters.Time.Advance(TimeSpan.FromHours(1));
        await meters.FillAsync(60);
        await meters.RollAsync();
        meters.Time.Advance(TimeSpan.FromDays(31));
        await meters.ExpireAsync();
        await meters.FillAsync(1);
        await meters.RollAsync();

        var error = await Assert.ThrowsAsync<DaybookException>(async () => await meters.Book.ReadAsOfAsync<Meter>("m1", first));
        Assert.Equal(ErrorCode.Truncated, error.Code);
        Assert.Contains("'meter/m1' as of 2026-01-01", error.Message, StringComparison.Ordinal);
        Assert.Equal(126, (await meters.Book.ReadAsOfAsync<Meter>("m1", first.AddDays(1))).State!.Readings);
        Assert.Equal(128, (await meters.Book.ReadAsOfAsync<Meter>("m1", first.AddDays(32))).State!.Readings);
        Assert.Equal(6, (await meters.Book.ReadAsOfAsync<Bill>("b1", first)).Version.Value);
    }

    [Fact]
    public async Task Truncated_journal_serves_the_times_that_it_still_has()
    {
        await using var dated = new DatedBook
        {
            Limits = limits => limits with { LedgerBytes = 5000, RecoveryPointEvery = 100, SnapshotEvery = 20 },
            CommandWindow = 1000,
        };
        var wallet = DatedBook.KeysIn(0).First();
        await dated.OpenAsync();
        await dated.FundAsync(wallet);
        for (var version = 3; version <= 1600; version++)
        {
            dated.Now = s_start.AddDays(version);
            await dated.AcceptAsync(new Change(wallet, 1));
        }
        Assert.InRange((await dated.Book.TruncateAsync(default, new JournalOffset(300))).Value, 100, 300);
        await dated.OpenAsync();

        var error = await Assert.ThrowsAsync<DaybookException>(
            async () => await dated.Book.ReadAsOfAsync<Wallet>(wallet, s_start.AddDays(30)));
        Assert.Equal(ErrorCode.Truncated, error.Code);
        Assert.Equal(1_000_000 + 331, (await dated.Book.ReadAsOfAsync<Wallet>(wallet, s_start.AddDays(333))).State!.Amount);
    }

    [Fact]
    public async Task Forgotten_person_is_erased_in_the_past_too()
    {
        await using var book = await new Shop().OpenAsync();
        await book.Send(new Register("ann", "Ann", "Bonn"));
        var registered = (await book.Streams.ReadAsync(Shop.Ann).SingleAsync()).Metadata.Time;
        Assert.Equal(new Customer("Ann", "Bonn"), (await book.ReadAsOfAsync<Customer>("ann", registered)).State);

        await book.PersonalData.ForgetAsync(Shop.Ann);

        Assert.Equal(new Customer(null, "(erased)"), (await book.ReadAsOfAsync<Customer>("ann", registered)).State);
    }

    [Fact]
    public void Tenant_sees_its_own_aggregates_and_tags() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.North, new Join("ann", "ann@example.org", "red"));
        var joined = (await club.North.Streams.ReadAsync(new StreamId("member/ann")).FirstAsync()).Metadata.Time;
        await club.PassAsync(5);
        await club.AcceptAsync(club.North, new Join("bob", "bob@example.org", "red"));
        await club.ReopenAsync();

        var (squad, bob) = await club.North.ReadTogetherAsOfAsync<Squad, Member>("red", "bob", joined);
        Assert.Equal((new Aggregate<Squad>(new("squad/red"), new(1), new Squad(1)), null), (squad, bob.State));
        Assert.Null((await club.Other.ReadAsOfAsync<Squad>("red", joined)).State);
    });

    [Fact]
    public async Task Process_reads_the_past_of_partitions_that_another_owns()
    {
        await using var books = await TwoProcesses.StartAsync(typeof(WalletHandlers), typeof(WalletHandlers));
        string[] wallets = [TwoProcesses.KeyIn(0, "wallet"), TwoProcesses.KeyIn(1, "wallet")];
        foreach (var wallet in wallets)
            _ = (await books[0].Insist(new Open(wallet, 100)), await books[0].Insist(new Change(wallet, 10)));
        await books[0].Insist(new Move(wallets[0], wallets[1], 3));
        var moved = (await books[0].Streams.ReadAsync(StreamId.For("wallet", wallets[1])).LastAsync()).Metadata.Time;

        Assert.Equal([10, 10], (await books[0].ReadTogetherAsOfAsync<Wallet>(wallets, moved.AddTicks(-1))).Select(w => w.State!.Amount));
        Assert.Equal([7, 13], (await books[1].ReadTogetherAsOfAsync<Wallet>(wallets, moved)).Select(w => w.State!.Amount));
    }

    private static class Corrected
    {
        public static Decision Handle(Change c, Wallet wallet) => Decision.Emit(new Changed(c.By));

        [Aggregate("wallet")]
        public sealed record Wallet(int Amount, int Limit)
        {
            public static Wallet Create(Opened e) => new(0, e.Limit);

            public Wallet Apply(Changed e) => this with { Amount = Amount + Math.Sign(e.By) };
        }
    }
}
