using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Servers;
using Daybook.Testing.Faults;

namespace Daybook.Core.Tests.Transactions;

/// <summary>Reads of several aggregates at one moment, through the public API.</summary>
public sealed class ReadTogetherTests
{
    private static readonly string[] s_wallets = ["w0", "w1", "w2", "w3", "w4", "w5"];

    [Fact]
    public async Task Aggregates_of_different_types_come_typed_with_their_versions()
    {
        await using var book = await Books.Builder().AddHandlers(typeof(CardHandlers)).OpenAsync();
        var card = Guid.NewGuid();
        await FillAsync(book, "w0");
        await book.Send(new Load(card, 7));

        var (wallet, loaded) = await book.ReadTogetherAsync<Wallet, Card>("w0", card);
        var (_, absent, again) = await book.ReadTogetherAsync<Card, Wallet, Card>(card, "nobody", card);

        Assert.Equal(await book.ReadAsync<Wallet>("w0"), wallet);
        Assert.Equal((1, 7), (loaded.Version.Value, loaded.State!.Loads.Single()));
        Assert.Equal(new Aggregate<Wallet>(StreamId.For("wallet", "nobody"), StreamVersion.None, null), absent);
        Assert.Equal(loaded.Stream, again.Stream);
        Assert.Equal([1, 0], (await book.ReadTogetherAsync<Card>(new List<Guid> { card, Guid.NewGuid() })).Select(c => c.Version.Value));
    }

    [Fact]
    public async Task List_has_a_result_for_each_key_and_leaves_nothing_behind()
    {
        await using var book = await Books.OpenAsync();
        await FillAsync(book, "w0", "w1");
        await book.Send(new Change("w1", 5));
        var heads = book.Partitions.Select(partition => partition.Head).ToArray();

        var read = await book.ReadTogetherAsync<Wallet>(["w1", "nobody", "w0", "w1"]);

        Assert.Equal([105, null, 100, 105], read.Select(wallet => wallet.State?.Amount));
        Assert.Equal([3, 0, 2, 3], read.Select(wallet => wallet.Version.Value));
        Assert.Empty(await book.ReadTogetherAsync<Wallet>([]));
        Assert.Equal(100, Assert.Single(await book.ReadTogetherAsync<Wallet>(["w0"])).State!.Amount);
        Assert.Equal(heads, book.Partitions.Select(partition => partition.Head));
        Assert.Equal(2, await book.Streams.StreamsAsync("wallet").CountAsync());
    }

    [Fact]
    public async Task Changing_a_state_that_was_read_changes_no_other()
    {
        await using var book = await Books.Builder().AddHandlers(typeof(CardHandlers)).OpenAsync();
        var (first, second) = (Guid.NewGuid(), Guid.NewGuid());
        await book.Send(new Load(first, 7));

        (await book.ReadTogetherAsync<Card>([first, second]))[0].State!.Loads.Clear();

        Assert.Equal([7], (await book.ReadTogetherAsync<Card>([first, second]))[0].State!.Loads);
    }

    [Fact]
    public async Task Too_many_aggregates_are_refused_with_the_limit_and_a_repeated_key_counts_once()
    {
        await using var book = await Books.OpenAsync(options: options => options.MaxStreamsPerTransaction = 5);

        var error = await Assert.ThrowsAsync<DaybookException>(async () => await book.ReadTogetherAsync<Wallet>(s_wallets));

        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        Assert.Contains("names 6 aggregates; at most 5 are allowed (option MaxStreamsPerTransaction)", error.Message);
        Assert.Equal(10, (await book.ReadTogetherAsync<Wallet>([.. s_wallets[1..], .. s_wallets[1..]])).Count);
    }

    [Fact]
    public async Task Bad_arguments_are_named()
    {
        await using var book = await Books.OpenAsync();

        Assert.Equal(ErrorCode.UnknownType,
            (await Assert.ThrowsAsync<DaybookException>(async () => await book.ReadTogetherAsync<Wallet, Card>("a", "b"))).Code);
        Assert.Contains("must not be null",
            (await Assert.ThrowsAsync<DaybookException>(async () => await book.ReadTogetherAsync<Wallet>(["a", null!]))).Message);
        Assert.Contains("'alice' is one key",
            (await Assert.ThrowsAsync<ArgumentException>(async () => await book.ReadTogetherAsync<Wallet>("alice"))).Message);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            async () => await book.ReadTogetherAsync<Wallet>(s_wallets, new CancellationToken(canceled: true)));
    }

    [Fact]
    public async Task Book_of_an_older_release_names_the_missing_member()
    {
        var error = await Assert.ThrowsAsync<DaybookException>(async () => await new ScriptedBook().ReadTogetherAsync<Wallet>(s_wallets));

        Assert.Contains("does not implement ReadTogetherAsync", error.Message);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task T13_total_is_constant_during_transfers_and_after_a_restart(bool isOrdered)
    {
        var (ledgers, coordinator) = (new MemoryLedgerStore(isOrdered), new MemoryCoordinator());
        await using (var book = await Books.OpenAsync(ledgers, coordinator))
        {
            await FillAsync(book, s_wallets);
            await Task.WhenAll(Enumerable.Range(0, 24).Select(client => Task.Run(() => UseAsync(book, new Random(client)))));
        }
        await using var reopened = await Books.OpenAsync(ledgers, coordinator);
        Assert.Equal(600, (await reopened.ReadTogetherAsync<Wallet>(s_wallets)).Sum(wallet => wallet.State!.Amount));

        static async Task UseAsync(Book book, Random random)
        {
            for (var i = 0; i < 20; i++)
            {
                var order = s_wallets.ToArray();
                random.Shuffle(order);
                await book.Send(new Move(order[0], order[1], random.Next(1, 20)));
                Assert.Equal(600, (await book.ReadTogetherAsync<Wallet>(order)).Sum(wallet => wallet.State!.Amount));
            }
        }
    }

    [Fact]
    public async Task J4_read_on_an_ordered_store_shows_nothing_that_is_lost()
    {
        var ledgers = new FaultyLedgerStore(new MemoryLedgerStore(true));
        await using var book = await Books.OpenAsync(ledgers);
        var map = new PartitionMap(book.Partitions.Count);
        var other = s_wallets.First(wallet => map.Of(StreamId.For("wallet", wallet)) != map.Of(StreamId.For("wallet", "w0")));
        await FillAsync(book, "w0", other);
        ledgers.Hold();
        var change = book.Send(new Change(other, 1)).AsTask();
        await ledgers.WhenHeldAsync(1);

        var read = book.ReadTogetherAsync<Wallet>(["w0", other]).AsTask();
        var next = book.Send(new Move("w0", other, 1)).AsTask();
        await ledgers.WhenHeldAsync(2); // it has got the locks, so the read has released them
        ledgers.LoseHeld();

        Assert.True((await Assert.ThrowsAsync<DaybookException>(() => read)).IsTransient);
        Assert.IsType<Outcome.InDoubt>(await change);
        await Task.WhenAny(next);
    }

    private static async Task FillAsync(Book book, params string[] wallets)
    {
        foreach (var wallet in wallets)
        {
            await book.Send(new Open(wallet, int.MaxValue));
            await book.Send(new Change(wallet, 100));
        }
    }

    private sealed record Load(Guid Card, int By);

    private sealed record Card(List<int> Loads)
    {
        public static Card Create(Changed e) => new([e.By]);
    }

    private static class CardHandlers
    {
        public static Decision Handle(Load c, Card? card) => Decision.Emit(new Changed(c.By));
    }
}
