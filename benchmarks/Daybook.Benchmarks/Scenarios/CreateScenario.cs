using Daybook.Benchmarks.Measuring;

namespace Daybook.Benchmarks.Scenarios;

/// <summary>Commands that each create an aggregate, with a random id and an unrelated key.</summary>
internal sealed class CreateScenario : IScenario
{
    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        await using var book = await BenchmarkBook.OpenAsync(Path.Combine(folder, "book"), arguments);
        var inFlight = arguments.InFlight ?? 1000;
        var load = await ClosedLoop.RunAsync(inFlight, arguments.Seconds, Operation(book));
        new Report("command-create", arguments.Json).Add("in_flight", inFlight).Add(load).Print();
    }

    public static Func<int, ValueTask> Operation(IDaybook book) =>
        async _ => BenchmarkBook.Accepted(await book.SendAsync(new OpenAccount(Ids.Next().ToString("N"), 1), BenchmarkBook.NewId()));
}
