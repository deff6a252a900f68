using Daybook.Benchmarks.Measuring;

namespace Daybook.Benchmarks.Scenarios;

/// <summary>The same commands on a record and on a mutable class, in alternating rounds.</summary>
[DaybookHandler]
internal sealed class MutableScenario : IScenario
{
    public static Changed Handle(FillPurse c, Purse? purse) => new(c.Amount);

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        await using var book = await BenchmarkBook.OpenAsync(Path.Combine(folder, "book"), arguments);
        await BenchmarkBook.OpenAccountsAsync(book, arguments.Accounts);
        var (names, clients) = (new InTurn<string>(BenchmarkBook.AccountNames(arguments.Accounts)), arguments.InFlight ?? 1000);
        for (var round = 0; round < arguments.Rounds; round++)
        {
            var (immutable, mutable) = (await MeasureAsync(key => new Deposit(key, 1)), await MeasureAsync(key => new FillPurse(key, 1)));
            new Report(arguments.Scenario, arguments.Json).Add(mutable).Add("immutable_cpu_us_per_op", immutable.CpuMicroseconds)
                .Add("of_immutable", mutable.PerSecond / immutable.PerSecond).Print();
        }

        Task<LoadResult> MeasureAsync<T>(Func<string, T> command) where T : notnull => ClosedLoop.RunAsync(clients, arguments.Seconds,
            async _ => BenchmarkBook.Accepted(await book.SendAsync(command(names.Next()), BenchmarkBook.NewId())));
    }

    internal sealed record FillPurse(string PurseId, long Amount);

    internal sealed class Purse
    {
        public long Balance { get; private set; }

        public void Apply(Changed e) => Balance += e.Amount;
    }
}
