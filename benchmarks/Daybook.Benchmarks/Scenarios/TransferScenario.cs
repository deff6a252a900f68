using System.Runtime.CompilerServices;
using Daybook.Benchmarks.Measuring;

namespace Daybook.Benchmarks.Scenarios;

/// <summary>Transfers between the accounts that <see cref="TransferMix"/> chooses, on an embedded book.</summary>
internal sealed class TransferScenario : IScenario
{
    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        await using var book = await BenchmarkBook.OpenAsync(Path.Combine(folder, "book"), arguments);
        await BenchmarkBook.OpenAccountsAsync(book, arguments.Accounts, arguments.Groups);
        var transfer = Operation(book, arguments);
        foreach (var inFlight in arguments.InFlight is { } given ? [given] : new[] { 1, 1000 })
        {
            var fdatasync = DeviceProbe.FdatasyncP50(folder);
            var load = await ClosedLoop.RunAsync(inFlight, arguments.Seconds, transfer);
            new Report("transfer", arguments.Json).Add("in_flight", inFlight).Add("accounts", arguments.Accounts).AddSkew(arguments)
                .Add("partitions", arguments.Partitions).Add(load)
                .Add("fdatasync_p50_us", fdatasync).Add("p50_of_fdatasync", load.P50 / fdatasync).Print();
        }
    }

    /// <summary>One transfer, between each pair of accounts in turn.</summary>
    public static Func<int, ValueTask> Operation(IDaybook book, BenchmarkArguments arguments)
    {
        var (pairs, collector) = (Pairs(arguments), TransferMix.CollectorOf(arguments));
        return SendAsync;

        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
        async ValueTask SendAsync(int client)
        {
            var (from, to) = pairs.Next();
            BenchmarkBook.Accepted(await (collector is null
                ? book.SendAsync(new Transfer(from, to, 1), BenchmarkBook.NewId())
                : book.SendAsync(new Payment(from, to, collector, 1, 1), BenchmarkBook.NewId())));
        }
    }

    /// <summary>Random pairs, made before the clock runs, and enough to use nearly all accounts. With <c>--history</c>, no account is
    /// in two pairs.</summary>
    public static InTurn<(string From, string To)> Pairs(BenchmarkArguments arguments)
    {
        var (mix, count) = (new TransferMix(arguments), Math.Max(20_000, 2 * arguments.Accounts));
        return new InTurn<(string, string)>(
            arguments.History is null ? Enumerable.Range(0, count).Select(_ => mix.Next()) : mix.Disjoint());
    }
}
