using Daybook.Embedded;
using Daybook.Projections.Memory;
using Xunit.Abstractions;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>It measures the heap of the process, so it runs alone.</summary>
[CollectionDefinition(nameof(CatchUpMemoryTests), DisableParallelization = true), Collection(nameof(CatchUpMemoryTests)), Slow]
public sealed class CatchUpMemoryTests(ITestOutputHelper output) : IDisposable
{
    private const int Builds = 20, Partitions = 8, Events = 640, EventBytes = 32 << 10;
    private const long Budget = 256 << 20;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory, InlineData(Budget), InlineData(Budget / 8)]
    public async Task Twenty_ordered_builds_catch_up_within_the_budget(long budget)
    {
        await using (var first = await Builder(Budget).OpenAsync())
        {
            var text = new string('x', EventBytes);
            foreach (var some in Enumerable.Range(0, Events).Chunk(128))
                await Task.WhenAll(some.Select(i => first.SendAsync(new Write(i, text), new(Guid.NewGuid())).AsTask()));
        }
        var before = GC.GetTotalMemory(forceFullCollection: true);
        var peaks = new Peaks();

        await using var book = await Builder(budget).AddTwentyBuilds().OpenAsync(new TwentyBuilds.Observer(_ => peaks.Sample()));
        peaks.Readers = book.Engine.Plan.Account.Holder("transaction-readers");
        await book.WaitUntilSettledAsync();

        output.WriteLine($"heap: {(peaks.Heap - before) >> 20} MiB, read ahead: {peaks.ReadAhead >> 20} MiB");
        Assert.Equal(Builds * Events, peaks.Applied);
        Assert.InRange(peaks.Heap - before, 1, budget + (64 << 20));
        var oneRecordEach = Builds * Partitions * 5L * EventBytes;
        Assert.InRange(peaks.ReadAhead, 1, (book.Engine.Plan.Account.WorkingBytes / 4) + oneRecordEach);
    }

    private DaybookBuilder Builder(long budget) => new DaybookBuilder().UseEmbedded(_folder.FullName)
        .UseProjectionSink(_ => new(new MemoryProjections())).AddHandlers(typeof(Pads))
        .Configure(o => o.Partitions = Partitions).Configure(o => o.MemoryBudget = budget);

    [EventType("catchup.written")]
    public sealed record Written(string Text);

    public sealed record Write(int Pad, string Text);

    public sealed record Pad
    {
        public static Pad Create(Written _) => new();
    }

    private static class Pads
    {
        public static Decision Handle(Write command, Pad? pad) => Decision.Emit(new Written(command.Text));
    }

    /// <summary>Takes samples while the projections apply events.</summary>
    private sealed class Peaks
    {
        private readonly Lock _lock = new();

        public MemoryHolder? Readers { get; set; }

        public int Applied { get; private set; }

        public long Heap { get; private set; }

        public long ReadAhead { get; private set; }

        public void Sample()
        {
            lock (_lock)
            {
                ReadAhead = Math.Max(ReadAhead, Readers?.Bytes ?? 0);
                if (++Applied % 2_000 != 0)
                    return;
                GC.Collect();
                Heap = Math.Max(Heap, GC.GetGCMemoryInfo(GCKind.FullBlocking).PromotedBytes);
            }
        }
    }
}
