using System.Runtime.CompilerServices;
using Daybook.Benchmarks.Measuring;

namespace Daybook.Benchmarks.Scenarios;

/// <summary>Commands with handler, fold and JSON event: spread evenly over many aggregates, or all on one.</summary>
/// <param name="name">The scenario's name.</param>
/// <param name="hot">All on one aggregate.</param>
/// <param name="timeOrdered">With time-ordered ids instead of random ones.</param>
internal sealed class CommandScenario(string name, bool hot, bool timeOrdered = false) : IScenario
{
    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        await using var book = await BenchmarkBook.OpenAsync(Path.Combine(folder, "book"), arguments);
        var accounts = hot ? 1 : arguments.Accounts;
        await BenchmarkBook.OpenAccountsAsync(book, accounts);
        var deposit = Operation(book, accounts, timeOrdered);
        foreach (var inFlight in arguments.InFlight is { } given ? [given] : new[] { 1, 1000 })
        {
            var fdatasync = DeviceProbe.FdatasyncP50(folder);
            var raw = await BareLoop.MeasureAsync(folder, accounts, inFlight, Math.Min(arguments.Seconds, 3));
            var load = await ClosedLoop.RunAsync(inFlight, arguments.Seconds, deposit);
            new Report(name, arguments.Json).Add("in_flight", inFlight).Add("accounts", accounts).Add(load)
                .Add("fdatasync_p50_us", fdatasync).Add("raw_ops_per_s", raw.PerSecond).Add("raw_cpu_us_per_op", raw.CpuMicroseconds)
                .Add("of_raw", load.PerSecond / raw.PerSecond).Add("p50_of_fdatasync", load.P50 / fdatasync).Print();
        }
    }

    /// <summary>One deposit, to each account in turn.</summary>
    public static Func<int, ValueTask> Operation(IDaybook book, int accounts, bool timeOrdered = false)
    {
        var names = new InTurn<string>(BenchmarkBook.AccountNames(accounts));
        return SendAsync;

        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
        async ValueTask SendAsync(int client) =>
            BenchmarkBook.Accepted(await book.SendAsync(
                new Deposit(names.Next(), 1), timeOrdered ? new CommandId(Ids.NextTimeOrdered()) : BenchmarkBook.NewId()));
    }
}
