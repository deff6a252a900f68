using Daybook.Coordination;
using Daybook.Core.Rpc;
using Daybook.Ledgers;
using Daybook.Memory;
using Daybook.Servers;

namespace Daybook.Core.Tests.Engine;

/// <summary>Opens books for tests and sends them commands with fresh ids.</summary>
internal static class Books
{
    public static ValueTask<Book> OpenAsync(
        ILedgerStore? ledgers = null, ICoordinator? coordinator = null, Action<DaybookOptions>? options = null, bool ordered = false) =>
        Builder(ledgers, coordinator, options, ordered).OpenAsync();

    public static DaybookBuilder Builder(
        ILedgerStore? ledgers = null, ICoordinator? coordinator = null, Action<DaybookOptions>? options = null, bool ordered = false) =>
        new DaybookBuilder()
            .UseLedgers(_ => new(ledgers ?? new MemoryLedgerStore(ordered)))
            .UseCoordinator(_ => new(coordinator ?? new MemoryCoordinator()))
            .AddHandlers(typeof(WalletHandlers))
            .Configure(o => o.HandlerTimeout = Wait.Limit)
            .Configure(options ?? (_ => { }));

    public static CommandId NewId() => new(Guid.NewGuid());

    public static ValueTask<Outcome> Send<T>(this Book book, T command)
        where T : notnull => book.SendAsync(command, NewId());

    /// <summary>Sends a command again, under the same id, until it is answered for good.</summary>
    public static async Task<Outcome> Insist<T>(this Book book, T command, CommandId? id = null)
        where T : notnull
    {
        var same = id ?? NewId();
        while (true)
        {
            try
            {
                if (await book.SendAsync(command, same) is var outcome and not Outcome.InDoubt)
                    return outcome;
            }
            catch (DaybookException e) when (e.IsTransient)
            {
                await Task.Yield();
            }
        }
    }

    /// <summary>Waits until the records that transactions write after their replies are durable.</summary>
    public static async Task EndTransactionsAsync(this Book book)
    {
        var partitions = book.Client.Partitions;
        foreach (var partition in partitions.Map.All)
        {
            await Wait.UntilAsync(
                async () => await partitions.QueryAsync(new InDoubtQuery(partition, asksAgain: false), default) is ([], []),
                "the transactions have ended");
            await partitions.ResolvedAsync(partition, default, default);
        }
    }

    public static async Task<int> AmountOf(this Book book, string wallet) =>
        (await book.ReadAsync<Wallet>(wallet)).State?.Amount ?? 0;
}
