using System.Diagnostics;
using Daybook.Benchmarks.Measuring;
using Daybook.Embedded;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Benchmarks.Scenarios;

/// <summary>Many pending timers, some of which come due together; then a steady stream of them:
/// how long after its time each command is sent.</summary>
internal sealed class TimersScenario : IScenario
{
    private const int PerSecond = 1000;
    private const long DefaultPending = 1_000_000;

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        var (clock, sent) = (new MovedTime(), new SentDeposits());
        await using var services = new ServiceCollection().AddSingleton(sent).BuildServiceProvider();
        await using var book = await new DaybookBuilder().UseEmbedded(Path.Combine(folder, "book")).UseAccounts().AddTimers()
            .AddBehavior<SentDeposits>()
            .Configure(options => options.Partitions = arguments.Partitions).OpenAsync(services, clock);
        await BenchmarkBook.OpenAccountsAsync(book, arguments.Accounts);
        var (pending, now) = (arguments.Events ?? DefaultPending, clock.GetUtcNow());
        var due = pending / 10;
        var setting = Stopwatch.StartNew();
        await SetAsync(book, arguments.Accounts, pending - due, now.AddYears(1), "later");
        await SetAsync(book, arguments.Accounts, due, now.AddDays(1), "due");
        await CatchUpAsync(book);
        var set = pending / setting.Elapsed.TotalSeconds;

        clock.Move(TimeSpan.FromDays(1));
        await sent.ReachAsync(1); // a clock that is set is noticed within a second
        var sending = Stopwatch.StartNew();
        await sent.ReachAsync(due);
        var rate = due / sending.Elapsed.TotalSeconds;

        await CatchUpAsync(book);
        var lateness = await TrickleAsync(book, arguments, clock, sent);
        new Report("timers", arguments.Json).Add("pending", pending).Add("partitions", arguments.Partitions).Add("set_per_s", set)
            .Add("ops_per_s", rate).Add("late_p50_ms", lateness[lateness.Count / 2]).Add("late_p99_ms", lateness[lateness.Count * 99 / 100])
            .Print();
    }

    private static async Task CatchUpAsync(Book book)
    {
        foreach (var status in book.Projections.Status.Where(status => status.Projection.Name == "daybook_timers"))
            await book.Projections.WaitForAsync(status.Projection.Name, new Position(status.Partition, status.Head.Plus(-1)));
    }

    private static async Task SetAsync(Book book, int accounts, long count, DateTimeOffset at, string name)
    {
        for (var first = 0L; first < count; first += 2000)
        {
            var batch = Enumerable.Range(0, (int)Math.Min(2000, count - first)).Select(i => book.SendAsync(
                new DepositAt(BenchmarkBook.AccountName((int)((first + i) % accounts)), 1, at, $"{name}{first + i}"), BenchmarkBook.NewId())
                .AsTask());
            foreach (var outcome in await Task.WhenAll(batch))
                BenchmarkBook.Accepted(outcome);
        }
    }

    /// <returns>By how many milliseconds each command was late, in order.</returns>
    private static async Task<List<double>> TrickleAsync(Book book, BenchmarkArguments arguments, MovedTime clock, SentDeposits sent)
    {
        var (start, before, number) = (clock.GetUtcNow(), sent.Count, 0);
        sent.Late = deposit => (clock.GetUtcNow() - start.AddMilliseconds(1000 + deposit.Amount)).TotalMilliseconds;
        using var tick = new PeriodicTimer(TimeSpan.FromMilliseconds(1));
        for (; number < arguments.Seconds * PerSecond; await tick.WaitForNextTickAsync())
        {
            for (; number < (clock.GetUtcNow() - start).TotalMilliseconds; number++)
            {
                var deposit = new DepositAt(BenchmarkBook.AccountName(number % arguments.Accounts), number,
                    start.AddMilliseconds(1000 + number), $"t{number}");
                _ = book.SendAsync(deposit, BenchmarkBook.NewId()).AsTask();
            }
        }
        await sent.ReachAsync(before + number);
        return [.. sent.Lateness.Order()];
    }

    /// <summary>The system's clock, which can be set forwards.</summary>
    private sealed class MovedTime : TimeProvider
    {
        private long _moved;

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddTicks(Volatile.Read(ref _moved));

        public void Move(TimeSpan by) => Interlocked.Add(ref _moved, by.Ticks);
    }

    /// <summary>Counts the deposits that timers send.</summary>
    [Authorizes(false)]
    private sealed class SentDeposits : ICommandBehavior
    {
        private long _count;

        public long Count => Interlocked.Read(ref _count);

        public Func<Deposit, double>? Late { get; set; }

        public List<double> Lateness { get; } = [];

        public async ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken)
        {
            if (command is Deposit deposit && Late is { } late)
            {
                lock (Lateness)
                    Lateness.Add(late(deposit));
            }
            var outcome = await next(options);
            if (command is Deposit)
                Interlocked.Increment(ref _count);
            return outcome;
        }

        public async Task ReachAsync(long count)
        {
            while (Count < count)
                await Task.Delay(1);
        }
    }
}
