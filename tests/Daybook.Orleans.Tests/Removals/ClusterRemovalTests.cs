using System.Text;
using Daybook.Coordination;
using Daybook.Ledgers;
using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Replicas;
using Daybook.Servers.Leaks;
using Xunit.Abstractions;
using static Daybook.Orleans.Tests.Partitions.MemoryCluster;

namespace Daybook.Orleans.Tests.Removals;

/// <summary>Redactions and deletions that one process orders and several carry out, while another tenant pays.</summary>
public sealed class ClusterRemovalTests(ITestOutputHelper output) : ClusterTest(output)
{
    private const string Card = "4111111111111111";
    private const string Secret = "hushhush";
    private const int Purses = 12, Coins = 1_000_000;

    private static readonly StreamId s_memo = new("memo/1");

    [Theory, InlineData(false), InlineData(true)]
    public async Task Any_replica_removes_data_of_any_owner(bool spreads)
    {
        await using var replicas = new MemoryReplicas();
        var first = await replicas.AddAsync(spreads);
        var second = await replicas.AddAsync(spreads);
        await Wait.UntilAsync(() => OwnedBy(first) + OwnedBy(second) == Map.Count && (!spreads || OwnedBy(second) * OwnedBy(first) > 0),
            "the partitions have their owners");

        await RemoveAsync([BookOf(first), BookOf(second)], replicas.Ledgers, replicas.Coordinator);
    }

    [Fact, Soak]
    public async Task Client_removes_data_of_all_silos()
    {
        await using var cluster = await StartAsync(silos: 2);
        await Wait.UntilAsync(() => cluster.Silos.All(silo => OwnedBy(silo) == 4), "each silo has its share");

        await RemoveAsync([.. cluster.Silos.Append(await cluster.ConnectAsync()).Select(BookOf)], cluster.Ledgers, cluster.Coordinator);
    }

    /// <summary>The first process writes, and the last one removes.</summary>
    private static async Task RemoveAsync(IDaybook[] books, ILedgerStore ledgers, ICoordinator coordinator)
    {
        var notes = await WriteAsync(books[0]);
        Assert.NotEmpty(await SearchAsync(Card));
        Assert.NotEmpty(await SearchAsync(Secret));

        var removing = Task.WhenAll(notes.Select(note => books[^1].Admin.RedactAsync(new(note, [1], [new("card")], "PCI")).AsTask())
            .Append(books[^1].Admin.DeleteTenantAsync("north").AsTask())
            .Append(books[^1].Admin.DeleteAggregatesAsync([s_memo]).AsTask()));
        var paid = await PayUntilAsync(books, removing);
        await removing;

        Assert.Empty(await SearchAsync(Card, Secret));
        var redacted = """{"card":"[redacted]"}"""u8.ToArray();
        foreach (var book in books)
        {
            foreach (var note in notes)
                Assert.Equal(redacted, (await book.Streams.ReadAsync(note).SingleAsync()).Data.ToArray());
            Assert.Empty(await book.Streams.ReadAsync(s_memo).ToListAsync());
            Assert.Null((await book.ForTenant("north").ReadAsync<Purse>($"{Secret}0")).State);
            Assert.Equal(Coins - paid, (await book.ForTenant("south").ReadAsync<Purse>("payer")).State?.Coins);
            var refused = await Assert.ThrowsAsync<DaybookException>(() => SendAsync(book.ForTenant("north"), new Fill("late", 1)));
            Assert.Equal(ErrorCode.TenantDeleted, refused.Code);
        }

        async Task<SortedSet<string>> SearchAsync(params string[] values) =>
            (await (await new LeakSearch(values).InLedgersAsync(ledgers)).InRecordsAsync(coordinator)).Places;
    }

    /// <returns>A stream with the card in each partition.</returns>
    private static async Task<List<StreamId>> WriteAsync(IDaybook book)
    {
        var notes = Enumerable.Range(0, 100).Select(number => new StreamId($"note/{number}")).DistinctBy(Map.Of).ToList();
        EventData[] events = [new("note", Encoding.UTF8.GetBytes($$"""{"card":"{{Card}}"}"""))];
        foreach (var note in notes)
            await book.Streams.AppendAsync(note, ExpectedVersion.Any, events, CommandId.From("note", note.Value));
        await book.Streams.AppendAsync(s_memo, ExpectedVersion.Any, events, CommandId.From("memo", "1"));
        await SendAsync(book.ForTenant("south"), new Fill("payer", Coins));
        await SendAsync(book.ForTenant("north"), new Fill($"{Secret}0", Coins));
        for (var i = 1; i < Purses; i++)
            await SendAsync(book.ForTenant("north"), new Pay($"{Secret}0", $"{Secret}{i}", 1));
        return notes;
    }

    /// <returns>How many coins were paid.</returns>
    private static async Task<int> PayUntilAsync(IDaybook[] books, Task done)
    {
        var paid = 0;
        for (; !done.IsCompleted; paid++)
            await SendAsync(books[paid % books.Length].ForTenant("south"), new Pay("payer", $"payee{paid % Purses}", 1));
        return paid;
    }

    private static async Task SendAsync(TenantBook book, object command) =>
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(command, new CommandId(Guid.NewGuid())));
}
