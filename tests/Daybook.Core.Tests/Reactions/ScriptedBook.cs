using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Core.Tests.Reactions;

/// <summary>A scripted reaction in a book of wallets with one partition, in simulated time.</summary>
internal sealed class ScriptedBook(Script script, Action<DaybookBuilder>? configure)
{
    /// <summary>The reaction gets the opening of wallets with this limit, and changes by this amount.</summary>
    internal const int Trigger = 77;

    private readonly MemoryLedgerStore _ledgers = new() { Scheduler = script.Scheduler };

    internal WatchedRecords Records { get; } = new(new MemoryCoordinator { Scheduler = script.Scheduler });

    internal Book Book { get; private set; } = null!;

    internal static void Run(Script script, Func<ScriptedBook, Task> test, Action<DaybookBuilder>? configure = null) =>
        script.Scheduler.Run(async () =>
        {
            var book = new ScriptedBook(script, configure);
            await book.ReopenAsync();
            await test(book);
            await book.Book.DisposeAsync();
        });

    internal async Task ReopenAsync()
    {
        if (Book is not null)
            await Book.DisposeAsync();
        Records.IsDead = false;
        var builder = new DaybookBuilder().UseScheduler(script.Scheduler).UseLedgers(_ => new(_ledgers))
            .UseCoordinator(_ => new(Records)).AddHandlers(typeof(WalletHandlers)).Configure(options => options.Partitions = 1);
        (configure ?? (book => book.AddReaction<Scripted>()))(builder);
        Book = await builder.OpenAsync(new ServiceCollection().AddSingleton(script).BuildServiceProvider(), script.Scheduler.Time);
    }

    internal async Task<Position> OpenWalletAsync(string wallet, int limit = Trigger) =>
        Assert.IsType<Outcome.Accepted>(await Book.SendAsync(new Open(wallet, limit), new CommandId(script.Scheduler.NewId()))).Position;

    internal async Task<int> AmountOfAsync(string wallet) => (await Book.ReadAsync<Wallet>(wallet)).State!.Amount;

    internal Task PassedAsync(Position position) => Book.Projections.WaitForAsync(Scripted.Name, position).AsTask();
}
