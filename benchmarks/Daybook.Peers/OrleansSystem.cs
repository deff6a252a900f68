using Daybook.Benchmarks;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;
using Daybook.Peers.Grains;
using Daybook.Servers.Processes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Concurrency;
using Orleans.Journaling;
using Orleans.Transactions;

namespace Daybook.Peers;

/// <summary>One Orleans silo in this process, which calls its grains itself; everything is kept in memory.</summary>
internal static class OrleansSystem
{
    public static SystemUnderTest JournaledAppend { get; } = System("orleans-journaled-grain", (grains, _) =>
    {
        var payload = new byte[AppendScenario.EventBytes].AsImmutable();
        var streams = new InTurn<IJournaledAccount>(AppendScenario.StreamNames.Select(name => grains.GetGrain<IJournaledAccount>(name)));
        return _ => new ValueTask(streams.Next().Append(payload));
    });

    public static SystemUnderTest JournaledCommand { get; } = System("orleans-journaled-grain", (grains, arguments) =>
    {
        var accounts = new InTurn<IJournaledAccount>(
            BenchmarkBook.AccountNames(arguments.Accounts).Select(name => grains.GetGrain<IJournaledAccount>(name)));
        return _ => new ValueTask(accounts.Next().Deposit(1));
    });

    public static SystemUnderTest DurableCommand { get; } = System("orleans-durable-grain", (grains, arguments) =>
    {
        var accounts = new InTurn<IDurableAccount>(
            BenchmarkBook.AccountNames(arguments.Accounts).Select(name => grains.GetGrain<IDurableAccount>(name)));
        return _ => new ValueTask(accounts.Next().Deposit(1));
    });

    public static SystemUnderTest Transfer { get; } = Transfers("orleans-transactions", (root, from, to) => root.Transfer(from, to, 1));

    public static SystemUnderTest OrderedTransfer { get; } = Transfers("orleans-transactions-ordered",
        (root, from, to) => root.TransferInOrder(from, to, 1));

    private static SystemUnderTest Transfers(string name, Func<ITransfers, string, string, Task> transfer) =>
        System(name, (grains, arguments) =>
    {
        var pairs = TransferScenario.Pairs(arguments);
        var root = grains.GetGrain<ITransfers>(0);
        return _ =>
        {
            var (from, to) = pairs.Next();
            return new ValueTask(transfer(root, from, to));
        };
    }) with { IsAbort = e => e is OrleansTransactionException or TimeoutException, LacksFees = true };

    private static SystemUnderTest System(string name, Func<IGrainFactory, BenchmarkArguments, Func<int, ValueTask>> operation) =>
        new(name, "memory", async (arguments, _) =>
        {
            using var ports = new FreePorts();
            var silo = new Silo(ports.Take(), ports.Take());
            await silo.Host.StartAsync();
            return new RunningSystem(operation(silo.Host.Services.GetRequiredService<IGrainFactory>(), arguments), silo);
        });

    private sealed class Silo(int port, int gateway) : IAsyncDisposable
    {
        public IHost Host { get; } = Build(port, gateway);

        public async ValueTask DisposeAsync()
        {
            await Host.StopAsync();
            Host.Dispose();
        }

        private static IHost Build(int port, int gateway)
        {
            var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
            builder.UseOrleans(silo =>
            {
                silo.UseLocalhostClustering(port, gateway).UseTransactions().AddMemoryGrainStorageAsDefault()
                    .AddCustomStorageBasedLogConsistencyProviderAsDefault().AddVolatileJournalStorage();
                silo.Services.Configure<JournaledStateManagerOptions>(options => options.JournalFormatKey = "orleans-binary");
            });
            return builder.Build();
        }
    }
}
