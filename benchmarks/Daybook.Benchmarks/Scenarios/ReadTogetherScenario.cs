using System.Runtime.CompilerServices;
using Daybook.Benchmarks.Measuring;

namespace Daybook.Benchmarks.Scenarios;

/// <summary>Reads the pairs of accounts of <see cref="TransferScenario"/> at one moment: alone, and while half of the clients make
/// transfers among them.</summary>
internal sealed class ReadTogetherScenario : IScenario
{
    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        await using var book = await BenchmarkBook.OpenAsync(Path.Combine(folder, "book"), arguments);
        await BenchmarkBook.OpenAccountsAsync(book, arguments.Accounts);
        var (transfer, read) = (TransferScenario.Operation(book, arguments), Operation(book, arguments));
        var (clients, seconds) = (arguments.InFlight ?? 1000, arguments.Seconds);

        var half = Math.Max(1, clients / 2);
        var mixed = await Task.WhenAll(ClosedLoop.RunAsync(half, seconds, transfer), ClosedLoop.RunAsync(half, seconds, read));
        var transfers = await ClosedLoop.RunAsync(clients, seconds, transfer);
        var reads = await ClosedLoop.RunAsync(clients, seconds, read);

        new Report("read-together", arguments.Json).Add("in_flight", clients).Add("accounts", arguments.Accounts).Add(reads)
            .Add("transfers_per_s", transfers.PerSecond).Add("of_transfers", reads.PerSecond / transfers.PerSecond)
            .Add("mixed_reads_per_s", mixed[1].PerSecond).Add("mixed_transfers_per_s", mixed[0].PerSecond).Print();
    }

    /// <summary>One read, of each pair of accounts in turn. It begins halfway, so that it does not follow the transfers.</summary>
    private static Func<int, ValueTask> Operation(IDaybook book, BenchmarkArguments arguments)
    {
        var mix = new TransferMix(arguments);
        var pairs = new InTurn<(string From, string To)>(Enumerable.Range(0, 30_000).Select(_ => mix.Next()).ToArray().Skip(10_000));
        return ReadAsync;

        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
        async ValueTask ReadAsync(int client)
        {
            var (from, to) = pairs.Next();
            if (await book.ReadTogetherAsync<Account, Account>(from, to) is not ({ State: not null }, { State: not null }))
                throw new InvalidOperationException($"The benchmark did not find the accounts {from} and {to}.");
        }
    }
}
