using System.Diagnostics;
using Daybook.Benchmarks;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;

namespace Daybook.Peers.Providers;

/// <summary>The same grains on Daybook's providers and on Orleans' ADO.NET provider, and the cost of an event as a log grows.</summary>
internal sealed class ProvidersScenario : IScenario
{
    private const int Journals = 100;
    private const int EventsOfJournal = 1000;
    private const int EventsOfLongJournal = 100_000;

    /// <summary>As many events as there are between two snapshots, so that each block pays for one.</summary>
    private const int Block = 200;

    /// <summary>The part that compares <c>WriteStateAsync</c>.</summary>
    public static Comparison States => Compare("grain-state", StatesAsync);

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        ProviderSilo.ReadAdoNetSchema(); // fails early without the scripts
        await States.RunAsync(arguments, folder);
        await Compare("grain-journal", JournalsAsync).RunAsync(arguments with { Accounts = Journals }, folder);
        await MeasureGrowthAsync(arguments);
    }

    private static Comparison Compare(string name, Func<IGrainFactory, BenchmarkArguments, Task<Func<int, ValueTask>>> prepare)
    {
        var (ours, peer) = (On(PostgresSystem.Name, ProviderSilo.StartDaybookAsync), On("orleans-adonet", ProviderSilo.StartAdoNetAsync));
        return new Comparison(name, ours, peer) { WarmUp = 8 };

        SystemUnderTest On(string system, Func<BenchmarkArguments, Task<ProviderSilo>> start) => new(system, "disk", async (arguments, _) =>
        {
            var silo = await start(arguments);
            return new RunningSystem(await prepare(silo.Grains, arguments), silo);
        });
    }

    private static Task<Func<int, ValueTask>> StatesAsync(IGrainFactory grains, BenchmarkArguments arguments)
    {
        var accounts = new InTurn<IStoredAccount>(
            BenchmarkBook.AccountNames(arguments.Accounts).Select(name => grains.GetGrain<IStoredAccount>(name)));
        return Task.FromResult<Func<int, ValueTask>>(_ => new ValueTask(accounts.Next().Deposit()));
    }

    private static async Task<Func<int, ValueTask>> JournalsAsync(IGrainFactory grains, BenchmarkArguments arguments)
    {
        var accounts = BenchmarkBook.AccountNames(arguments.Accounts).Select(name => grains.GetGrain<ILoggedAccount>(name)).ToArray();
        foreach (var account in accounts)
            await account.Deposit(EventsOfJournal);
        return client => new ValueTask(accounts[client % accounts.Length].Deposit(1));
    }

    /// <summary>One client takes turns between a long log and new ones, which have 100 events on average.</summary>
    private static async Task MeasureGrowthAsync(BenchmarkArguments arguments)
    {
        await using var silo = await ProviderSilo.StartDaybookAsync(arguments);
        var old = silo.Grains.GetGrain<ILoggedAccount>("old");
        for (var events = 0; events < EventsOfLongJournal; events += EventsOfJournal)
            await old.Deposit(EventsOfJournal);
        var (shortLogs, longLog) = (new List<double>(), new List<double>());
        for (var clock = Stopwatch.StartNew(); clock.Elapsed.TotalSeconds < arguments.Seconds;)
        {
            shortLogs.Add(await MicrosecondsOfEventAsync(silo.Grains.GetGrain<ILoggedAccount>($"new-{shortLogs.Count}")));
            longLog.Add(await MicrosecondsOfEventAsync(old));
        }
        var (at100, at100000) = (shortLogs.Order().ElementAt(shortLogs.Count / 2), longLog.Order().ElementAt(longLog.Count / 2));
        new Report("grain-growth", arguments.Json).Add("system", PostgresSystem.Name).Add("blocks", longLog.Count)
            .Add("us_at_100_events", at100).Add("us_at_100000_events", at100000).Add("ratio", at100000 / at100).Print();
    }

    private static async Task<double> MicrosecondsOfEventAsync(ILoggedAccount account)
    {
        await account.Deposit(0); // activates it
        var start = Stopwatch.GetTimestamp();
        for (var i = 0; i < Block; i++)
            await account.Deposit(1);
        return Stopwatch.GetElapsedTime(start).TotalMicroseconds / Block;
    }
}
