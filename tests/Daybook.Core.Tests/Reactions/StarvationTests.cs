using System.Collections.Concurrent;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Projections;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Servers;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Core.Tests.Reactions;

/// <summary>One reaction cannot use up the threads or the memory of its process.</summary>
public sealed class StarvationTests
{
    private const int Calls = 64;

    [Fact]
    public async Task Calls_that_block_keep_their_concurrency_and_take_few_threads_of_the_pool()
    {
        using var release = new ManualResetEventSlim();
        var blocking = new Blocking(release);
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(WalletHandlers)).AddReaction<Blocking>()
            .Configure(options => options.Partitions = 2).OpenAsync(new ServiceCollection().AddSingleton(blocking).BuildServiceProvider());

        for (var i = 0; i < Calls; i++)
            await book.Insist(new Open($"{i}", 1));
        await Wait.UntilAsync(() => blocking.WasInPool.Count == Calls, "all calls block");
        release.Set();
        await book.Jobs.IdleAsync(Runs.Limit);

        Assert.InRange(blocking.WasInPool.Count(was => was), 0, ConsumerThreads.PoolShare);
    }

    [Fact]
    public void Reaction_stops_reading_when_the_events_behind_a_parked_one_are_large()
    {
        const int Fitting = 64;
        var script = new Script { Concurrency = 4, Asked = _ => throw new InvalidOperationException("It parks.") };
        ScriptedBook.Run(script, async book =>
        {
            EventData[] large = [new("scan", new byte[ReactionWindow.ByteLimit / Fitting])];
            for (var i = 0; i < Fitting + 2; i++)
                await book.Book.Streams.AppendAsync(new("scans/1"), ExpectedVersion.Any, large, new CommandId(script.Scheduler.NewId()));
            await script.PassAsync(1);

            Assert.Contains($"read while {Fitting} are waiting", book.Book.Projections.Status.Single().Error, StringComparison.Ordinal);
        }, WithBudget(2L << 30));
    }

    [Fact]
    public void Reaction_with_a_parked_stream_continues_when_other_queues_release_their_memory()
    {
        var script = new Script { Concurrency = 2 };
        script.Asked = projected =>
        {
            if (projected.Recorded.Type == "scan")
                throw new InvalidOperationException("It parks.");
        };
        ScriptedBook.Run(script, async book =>
        {
            var account = book.Book.Engine.Plan.Account;
            using (account.Holder("reaction-queues").Take(account.WorkingBytes / 2, 0))
            {
                EventData[] large = [new("scan", new byte[50_000])];
                for (var i = 0; i < 4; i++)
                    await book.Book.Streams.AppendAsync(new("s/1"), ExpectedVersion.Any, large, new CommandId(script.Scheduler.NewId()));
                await book.OpenWalletAsync("a");
                await script.PassAsync(1);
                Assert.Empty(script.Handled);
            }

            await script.PassAsync(1);

            Assert.Single(script.Handled);
        }, WithBudget(64 << 20));
    }

    private static Action<DaybookBuilder> WithBudget(long bytes) =>
        builder => builder.AddReaction<Scripted>().Configure(options => options.MemoryBudget = bytes);

    [Reaction("blocking")]
    private sealed class Blocking(ManualResetEventSlim release) : IReaction
    {
        public ConcurrentQueue<bool> WasInPool { get; } = [];

        public int Concurrency => Calls;

        public bool Concerns(ProjectedEvent projected) => projected.Body is Opened;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            WasInPool.Enqueue(Thread.CurrentThread.IsThreadPoolThread);
            release.Wait(cancellationToken);
            return default;
        }
    }
}
