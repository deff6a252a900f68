using Daybook.Benchmarks.Scenarios;
using Daybook.Testing.Simulation;
using Xunit.Abstractions;

namespace Daybook.Benchmarks.Tests;

/// <summary>
/// Guards the fast path with the bytes that it allocates. The simulator runs the whole book on one thread, so batches have the same sizes
/// on every machine. The figures include the command itself, and the copy that the store in memory keeps.
/// </summary>
[Collection(nameof(AllocationTests))]
public sealed class AllocationTests(ITestOutputHelper output)
{
    private const int Accounts = 1000, Rounds = 10;

    private static readonly string[] s_names = [.. BenchmarkBook.AccountNames(Accounts)];

    [Fact]
    public void Command_stays_within_its_allocations() =>
        Assert.InRange(BytesOf(i => new Deposit(s_names[i], 1)), 1, 700);

    [Fact]
    public void Transfer_stays_within_its_allocations() =>
        Assert.InRange(BytesOf(i => new Transfer(s_names[i], s_names[((i * 7) + 1) % Accounts], 1)), 1, 1900);

    private static async Task SendAsync<TCommand>(Book book, Func<int, TCommand> commandOf)
        where TCommand : notnull
    {
        await Task.WhenAll(Enumerable.Range(0, Accounts).Select(async client =>
        {
            for (var round = 0; round < Rounds; round++)
                BenchmarkBook.Accepted(await book.SendAsync(commandOf(client), BenchmarkBook.NewId()));
        }));
    }

    private long BytesOf<TCommand>(Func<int, TCommand> commandOf)
        where TCommand : notnull
    {
        var (scheduler, bytes) = (new SimulatedScheduler(1), 0L);
        scheduler.Run(async () =>
        {
            await using var book = await new DaybookBuilder().UseMemory().UseScheduler(scheduler).UseAccounts()
                .Configure(options => options.MemoryBudget = 256 << 20).OpenAsync(time: scheduler.Time);
            await BenchmarkBook.OpenAccountsAsync(book, Accounts);
            await SendAsync(book, commandOf); // fills caches and pools
            var before = GC.GetAllocatedBytesForCurrentThread();
            await SendAsync(book, commandOf);
            bytes = (GC.GetAllocatedBytesForCurrentThread() - before) / (Accounts * Rounds);
        });
        output.WriteLine($"{bytes} bytes for each {typeof(TCommand).Name}");
        return bytes;
    }
}

/// <summary>Other tests would empty the process's buffer pools.</summary>
[CollectionDefinition(nameof(AllocationTests), DisableParallelization = true)]
public sealed class AloneWithPools;
