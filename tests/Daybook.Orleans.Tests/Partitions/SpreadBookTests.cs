using Daybook.Orleans.Silo;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Partitions;

/// <summary>A book whose partitions are spread over silos is used as one that is not.</summary>
public sealed class SpreadBookTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public async Task Partitions_are_spread_evenly_and_every_silo_takes_every_command()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2);
        await Wait.UntilAsync(() => cluster.Silos.All(silo => MemoryCluster.OwnedBy(silo) == 4), "each silo has its share");
        for (var i = 0; i < 20; i++)
        {
            var book = MemoryCluster.BookOf(cluster.Silos[i % 2]);
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Fill($"p{i}", 10), CommandId.From("fill", $"{i}")));
        }
        for (var i = 0; i < 20; i++)
        {
            var book = MemoryCluster.BookOf(cluster.Silos[i % 2]);
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Pay($"p{i}", $"p{(i + 1) % 20}", 3), CommandId.From("pay", $"{i}")));
        }
        foreach (var silo in cluster.Silos)
        {
            for (var i = 0; i < 20; i++)
                Assert.Equal(10, (await MemoryCluster.BookOf(silo).ReadAsync<Purse>($"p{i}")).State!.Coins);
        }
    }

    [Fact]
    public async Task Client_sends_commands_and_reads_as_a_silo_does()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2);
        var book = MemoryCluster.BookOf(await cluster.ConnectAsync());
        var fill = CommandId.From("fill", "1");
        var accepted = Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Fill("a", 10), fill));
        Assert.Equal(accepted, await book.SendAsync(new Fill("a", 10), fill));
        Assert.Equal(accepted, await book.OutcomeOfAsync(fill));
        Assert.Equal(ErrorCode.CommandIdReused,
            (await Assert.ThrowsAsync<DaybookException>(async () => await book.SendAsync(new Fill("a", 11), fill))).Code);
        for (var i = 0; i < 10; i++)
        {
            var paid = Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Pay("a", $"b{i}", 1), CommandId.From("pay", $"{i}")));
            Assert.InRange((await book.PositionsOfAsync(paid)).Count, 1, 2);
        }
        Assert.Equal("too-little",
            Assert.IsType<Outcome.Rejected>(await book.SendAsync(new Pay("a", "b0", 1), CommandId.From("pay", "10"))).Reason);
        Assert.Equal(10, (await book.ReadAsync<Purse>("a", new StreamVersion(1))).State!.Coins);
        var events = await book.Streams.ReadAsync(new StreamId("purse/a"), direction: ReadDirection.Backwards).ToListAsync();
        Assert.Equal(Enumerable.Range(1, 11).Reverse(), events.Select(e => (int)e.Version.Value));
    }

    [Fact]
    public async Task Command_is_prepared_where_it_is_sent_and_decided_by_that_where_its_partition_is()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2,
            book => book.AddHandlers(typeof(TipHandlers)).AddPreparation<Tips>());
        await Wait.UntilAsync(() => cluster.Silos.All(silo => MemoryCluster.OwnedBy(silo) == 4), "each silo has its share");
        var purse = MemoryCluster.PursesOf(cluster.Silos[1]).First();
        var sent = await MemoryCluster.BookOf(cluster.Silos[0]).SendAsync(
            new Tip(purse), CommandId.From("tip", "1"), CommandOptions.None.With("user", "ada"));
        Assert.IsType<Outcome.Accepted>(sent);
        var tipped = await MemoryCluster.BookOf(cluster.Silos[1]).Streams.ReadAsync(StreamId.For("purse", purse)).SingleAsync();
        Assert.Equal(("ada", """{"coins":7}"""), (tipped.Metadata.Headers!["user"], tipped.Metadata.Headers[PreparedAttribute.Header]));
        Assert.Equal(7, (await MemoryCluster.BookOf(cluster.Silos[0]).ReadAsync<Purse>(purse)).State!.Coins);
    }

    [Fact, Soak]
    public async Task Result_reaches_the_sender_on_another_silo_and_in_a_client_and_so_does_that_of_a_retry()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2, book => book.AddHandlers(typeof(TakeHandlers)));
        await Wait.UntilAsync(() => cluster.Silos.All(silo => MemoryCluster.OwnedBy(silo) == 4), "each silo has its share");
        var client = await cluster.ConnectAsync();
        var books = cluster.Silos.Append(client).Select(MemoryCluster.BookOf).ToArray();
        for (var i = 0; i < 8; i++)
        {
            var (id, take) = (CommandId.From("take", $"{i}"), new Take($"p{i}", $"p{i + 1}"));
            var first = await books[i % 3].SendAsync(take, id);
            Assert.Equal(new Taken(Math.Min(i, 1), 1), Assert.IsType<Outcome.Accepted>(first).Result);
            foreach (var book in books)
            {
                Assert.Equal(first, await book.SendAsync(take, id));
                Assert.Equal(first, await book.OutcomeOfAsync(id));
            }
        }
    }

    [Fact, Soak]
    public async Task Long_streams_are_read_page_by_page_in_both_directions()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 1);
        var book = MemoryCluster.BookOf(await cluster.ConnectAsync());
        var (stream, note) = (new StreamId("notes"), new EventData("note", new byte[10]) { ContentType = "text/plain" });
        for (var i = 0; i < 5; i++)
            await book.Streams.AppendAsync(stream, ExpectedVersion.Any, Enumerable.Repeat(note, 500).ToArray(),
                CommandId.From("note", $"{i}"));
        var read = await book.Streams.ReadAsync(stream).ToListAsync();
        Assert.Equal(Enumerable.Range(1, 2500), read.Select(e => (int)e.Version.Value));
        Assert.All(read, e => Assert.Equal(note.ContentType, e.ContentType));
        Assert.Equal(
            Enumerable.Range(1, 1500).Reverse(),
            await book.Streams.ReadAsync(stream, new StreamVersion(1500), ReadDirection.Backwards).Select(e => (int)e.Version.Value)
                .ToListAsync());
    }

    [Fact]
    public async Task O8_silo_with_another_number_of_partitions_owns_none()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 1);
        await Wait.UntilAsync(() => MemoryCluster.OwnedBy(cluster.Silos[0]) == 8, "the silo owns all partitions");
        var refused = await Assert.ThrowsAsync<DaybookException>(
            () => cluster.AddAsync(book => book.Configure(options => options.Partitions = 5)));
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.Equal(8, MemoryCluster.OwnedBy(cluster.Silos[0]));
        Assert.IsType<Outcome.Accepted>(
            await MemoryCluster.BookOf(cluster.Silos[0]).SendAsync(new Fill("a", 1), CommandId.From("fill", "a")));
    }

    [Fact]
    public async Task O6_rolling_restart_of_all_silos_fails_no_command()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 3);
        var book = MemoryCluster.BookOf(await cluster.ConnectAsync());
        const int purses = 20;
        for (var i = 0; i < purses; i++)
            await book.SendAsync(new Fill($"p{i}", 100), CommandId.From("fill", $"{i}"));
        var isOver = false;
        var paying = Enumerable.Range(0, 8).Select(async client =>
        {
            var paid = 0;
            for (; !Volatile.Read(ref isOver); paid++)
            {
                var (from, to) = ((client + paid) % purses, (client + paid + 1 + (paid % (purses - 1))) % purses);
                var outcome = await book.SendAsync(new Pay($"p{from}", $"p{to}", 1), CommandId.From($"pay {client}", $"{paid}"));
                Assert.False(outcome is Outcome.InDoubt, $"{outcome}");
            }
            return paid;
        }).ToArray();
        foreach (var silo in cluster.Silos.Skip(1).ToArray()) // the first holds Orleans' own list of members
            await cluster.ReplaceAsync(silo);
        Volatile.Write(ref isOver, true);
        Assert.DoesNotContain(0, await Task.WhenAll(paying));
        var coins = 0;
        for (var i = 0; i < purses; i++)
            coins += (await book.ReadAsync<Purse>($"p{i}")).State!.Coins;
        Assert.Equal(purses * 100, coins);
    }

    [Fact]
    public async Task O1_append_whose_partition_fails_here_is_made_by_the_next_owner()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2);
        await Wait.UntilAsync(() => cluster.Silos.All(silo => MemoryCluster.OwnedBy(silo) == 4), "each silo has its share");
        var silo = cluster.Silos[0];
        var stream = new StreamId("notes/" + Enumerable.Range(0, 1000).First(
            number => MemoryCluster.StatusOf(silo)[MemoryCluster.Map.Of(new StreamId($"notes/{number}")).Value].IsOwned));
        cluster.Ledgers.ThrowFromAppends = () =>
        {
            cluster.Ledgers.ThrowFromAppends = null;
            return new InDoubtException(ErrorCode.Unavailable, "test: no answer");
        };
        var outcome = await MemoryCluster.BookOf(silo).Streams.AppendAsync(
            stream, ExpectedVersion.NoStream, new[] { new EventData("note", "kept"u8.ToArray()) }, CommandId.From("note", "1"));
        Assert.Null(cluster.Ledgers.ThrowFromAppends);
        Assert.Equal(1, Assert.IsType<Outcome.Accepted>(outcome).Version.Value);
        var kept = Assert.Single(await MemoryCluster.BookOf(silo).Streams.ReadAsync(stream).ToListAsync());
        Assert.Equal("kept"u8, kept.Data.Span);
    }

    private sealed record Take(string From, string To);

    private sealed record Taken(int Before, int Coins);

    private static class TakeHandlers
    {
        public static Decision<Taken> Handle(Take c, Purse? from, Purse? to) => Decision.On(c.From).Emit(new Changed(-1)).On(c.To)
            .Emit(new Changed(1))
            .Return(new Taken(from?.Coins ?? 0, 1));
    }

    private sealed record Tip(string Purse);

    private sealed record Usual(int Coins);

    private sealed class Tips : IPrepare<Tip, Usual>
    {
        public ValueTask<Usual> PrepareAsync(Tip command, CommandId id, CommandOptions options, CancellationToken cancellationToken) =>
            new(new Usual(7));
    }

    private static class TipHandlers
    {
        public static Decision Handle(Tip c, Purse? purse, [Prepared] Usual usual) => Decision.Emit(new Changed(usual.Coins));
    }
}
