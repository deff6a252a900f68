using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;

namespace Daybook.Benchmarks.Silos;

/// <summary>The work of <c>silo-transfer</c> with and without groups. Two clusters stay up and take short turns, so that a change in the
/// machine's speed affects both alike.</summary>
internal sealed class GroupGainScenario : IScenario
{
    private const string Name = "silo-group-transfer";
    private const int Clients = 1000;

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        if (arguments.Groups == 0)
            throw new ArgumentException($"'{Name}' compares a book with groups to one without. Add --groups.");
        var spread = arguments with { Groups = 0, Crossing = null };
        await using var withGroups = await SiloBench.StartAsync(arguments);
        var grouped = await WarmUpAsync(withGroups, arguments);
        await using var without = await SiloBench.StartAsync(spread);
        var ungrouped = await WarmUpAsync(without, spread);
        var ratios = new List<double>();
        for (var round = 0; round < arguments.Rounds; round++)
            ratios.Add(await MeasureAsync(withGroups, arguments, grouped) / await MeasureAsync(without, spread, ungrouped));
        ratios.Sort();
        new Report(Name, arguments.Json).Add("rounds", ratios.Count).Add("median_ratio", ratios[ratios.Count / 2])
            .Add("least_ratio", ratios[0]).Add("greatest_ratio", ratios[^1]).Print();
    }

    private static async Task<Func<int, ValueTask>> WarmUpAsync(SiloBench bench, BenchmarkArguments arguments)
    {
        await BenchmarkBook.OpenAccountsAsync(bench.Book, arguments.Accounts, arguments.Groups);
        var transfer = TransferScenario.Operation(bench.Book, arguments);
        await ClosedLoop.MeasureAsync(arguments.InFlight ?? Clients, arguments.SiloWarmUp, transfer);
        return transfer;
    }

    /// <returns>Transfers per second.</returns>
    private static async Task<double> MeasureAsync(SiloBench bench, BenchmarkArguments arguments, Func<int, ValueTask> transfer)
    {
        var before = bench.Cpu();
        var load = await ClosedLoop.MeasureAsync(arguments.InFlight ?? Clients, arguments.Seconds, transfer);
        bench.AddCpu(new Report(Name, arguments.Json).Add("groups", arguments.Groups).Add(load), before, load.Operations).Print();
        return load.PerSecond;
    }
}
