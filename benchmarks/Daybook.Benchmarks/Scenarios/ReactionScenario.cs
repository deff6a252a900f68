using System.Diagnostics;
using Daybook.Benchmarks.Measuring;
using Daybook.Embedded;
using Daybook.Projections;
using Daybook.Reactions;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Benchmarks.Scenarios;

/// <summary>A reaction that calls a service of 20 ms for each deposit: first one at a time in each partition, then 64.</summary>
internal sealed class ReactionScenario : IScenario
{
    private const int Concurrency = 64;
    private const int CallsPerSecond = 50;

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        var sequential = await MeasureAsync(arguments, Path.Combine(folder, "sequential"), 1);
        var concurrent = await MeasureAsync(arguments, Path.Combine(folder, "concurrent"), Concurrency);
        new Report("reaction", arguments.Json).Add("streams", arguments.Accounts).Add("partitions", arguments.Partitions)
            .Add("concurrency", Concurrency).Add("sequential_per_s", sequential).Add("ops_per_s", concurrent)
            .Add("ratio", concurrent / sequential).Print();
    }

    /// <returns>Events per second through a backlog, until their progress is recorded.</returns>
    private static async Task<double> MeasureAsync(BenchmarkArguments arguments, string folder, int concurrency)
    {
        var service = new SlowService(concurrency);
        await using var services = new ServiceCollection().AddSingleton(service).BuildServiceProvider();
        await using var book = await new DaybookBuilder().UseEmbedded(folder).UseAccounts().AddReaction<Calls>()
            .Configure(options => options.Partitions = arguments.Partitions).OpenAsync(services);
        await BenchmarkBook.OpenAccountsAsync(book, arguments.Accounts);
        var events = Math.Max(1, (int)(arguments.Seconds * CallsPerSecond * arguments.Partitions * concurrency));
        foreach (var chunk in Enumerable.Range(0, events).Chunk(2000))
        {
            var deposits = chunk.Select(
                i => book.SendAsync(new Deposit(BenchmarkBook.AccountName(i % arguments.Accounts), 1), BenchmarkBook.NewId()).AsTask());
            foreach (var outcome in await Task.WhenAll(deposits))
                BenchmarkBook.Accepted(outcome);
        }

        var clock = Stopwatch.StartNew();
        service.Opened.SetResult();
        foreach (var status in book.Projections.Status.Where(status => status.Lag > 0))
            await book.Projections.WaitForAsync(status.Projection.Name, new Position(status.Partition, status.Head.Plus(-1)));
        return events / clock.Elapsed.TotalSeconds;
    }

    /// <summary>Holds all calls until the backlog is written.</summary>
    private sealed record SlowService(int Concurrency)
    {
        public TaskCompletionSource Opened { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    [Reaction("calls")]
    private sealed class Calls(SlowService service) : IReaction
    {
        public int Concurrency => service.Concurrency;

        public bool Concerns(ProjectedEvent projected) => projected.Body is Changed;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            await service.Opened.Task.WaitAsync(cancellationToken);
            await Task.Delay(1000 / CallsPerSecond, cancellationToken);
        }
    }
}
