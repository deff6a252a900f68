using Daybook.Core.Log;
using Daybook.Core.Operations;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Reading;
using Daybook.Memory;
using Daybook.Servers;
using Daybook.Testing.Faults;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Transactions;

/// <summary>A book that was closed has every transaction in all of its journals, without being opened again.</summary>
public sealed class CleanCloseTests
{
    private const int Partitions = 4;
    private static readonly string[] s_wallets = [.. Enumerable.Range(0, 8).Select(i => $"w{i}")];

    private readonly MemoryCoordinator _coordinator = new();
    private readonly LogLines _log = new();
    private FaultyLedgerStore _ledgers = new(new MemoryLedgerStore());

    [Fact]
    public async Task Close_waits_for_a_commit_that_has_not_reached_its_participants()
    {
        var commits = new HeldMessages<DecisionMessage>();
        var book = await OpenAsync(commits);
        Assert.IsType<Outcome.Accepted>(await book.Send(new Spread(s_wallets[0], s_wallets[1..], 1)));

        var closing = book.DisposeAsync();
        commits.Release();
        await closing;

        Assert.Equal(s_wallets.Length, await CountChangesAsync());
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Book_that_stops_under_load_has_exactly_the_accepted_transactions(bool isOrdered, bool handsOver)
    {
        _ledgers = new(new MemoryLedgerStore(isOrdered));
        var (book, accepted) = (await OpenAsync(), 0);
        var senders = Enumerable.Range(0, 16).Select(i => Task.Run(() => SendAsync(i))).ToList();
        await Wait.UntilAsync(() => Volatile.Read(ref accepted) > 100, "transactions are running");

        if (handsOver)
            await book.Node.StopAllAsync();
        await book.DisposeAsync();
        await Task.WhenAll(senders);

        Assert.Equal(2 * accepted, await CountChangesAsync());

        async Task SendAsync(int sender)
        {
            try
            {
                while (await book.Send(new Move(s_wallets[sender % 8], s_wallets[(sender + 3) % 8], 0)) is Outcome.Accepted)
                    Interlocked.Increment(ref accepted);
            }
            catch (DaybookException e) when (e.Code is ErrorCode.Closed or ErrorCode.NotOwner)
            {
            }
        }
    }

    [Fact]
    public async Task Close_ends_and_warns_if_a_participant_cannot_be_reached_and_the_next_owners_complete_the_transaction()
    {
        var book = await OpenAsync(new HeldMessages<DecisionMessage>());
        await book.Send(new Spread(s_wallets[0], s_wallets[1..], 1));
        await book.DisposeAsync();
        Assert.Contains(_log.Lines, line => line.Contains("stops with unfinished transactions", StringComparison.Ordinal));
        Assert.InRange(await CountChangesAsync(), 1, s_wallets.Length - 1);

        await (await Builder().OpenAsync()).DisposeAsync();

        Assert.Equal(s_wallets.Length, await CountChangesAsync());
    }

    private DaybookBuilder Builder() => Books.Builder(_ledgers, _coordinator, o => o.Partitions = Partitions);

    /// <summary>The clock stands still, so no message is sent again and no timeout helps.</summary>
    private async Task<Book> OpenAsync(ITransport? transport = null)
    {
        var builder = Builder();
        builder.Setup.UseSeams(_ => new() { Transport = usual => transport ?? usual });
        var book = await builder.OpenAsync(time: new ManualTime(), logging: _log);
        foreach (var wallet in s_wallets)
            await book.Send(new Open(wallet, 1000));
        await book.Send(new Change(s_wallets[0], 100));
        return book;
    }

    /// <summary>The events of the transactions, as an export reads them.</summary>
    private async Task<int> CountChangesAsync()
    {
        await using var stored = BookOperations.Of(new StoredBook(_ledgers, _coordinator), null, _ => default);
        return await (await stored.OpenEventsAsync(withCopies: false, default, default)).CountAsync(e => e.Type == "test.changed") - 1;
    }
}
