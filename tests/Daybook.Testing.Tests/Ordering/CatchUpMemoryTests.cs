using Daybook.Embedded;
using Daybook.Projections;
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

        await using var book = await Builder(budget)
            .AddProjection<P1, Count<P1>>().AddProjection<P2, Count<P2>>().AddProjection<P3, Count<P3>>()
            .AddProjection<P4, Count<P4>>().AddProjection<P5, Count<P5>>().AddProjection<P6, Count<P6>>()
            .AddProjection<P7, Count<P7>>().AddProjection<P8, Count<P8>>().AddProjection<P9, Count<P9>>()
            .AddProjection<P10, Count<P10>>().AddProjection<P11, Count<P11>>().AddProjection<P12, Count<P12>>()
            .AddProjection<P13, Count<P13>>().AddProjection<P14, Count<P14>>().AddProjection<P15, Count<P15>>()
            .AddProjection<P16, Count<P16>>().AddProjection<P17, Count<P17>>().AddProjection<P18, Count<P18>>()
            .AddProjection<P19, Count<P19>>().AddProjection<P20, Count<P20>>()
            .OpenAsync(peaks);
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

    public sealed record Count<T>(int Value);

    private static class Pads
    {
        public static Decision Handle(Write command, Pad? pad) => Decision.Emit(new Written(command.Text));
    }

    /// <summary>Takes samples while the projections apply events. It is also their container.</summary>
    private sealed class Peaks : IServiceProvider
    {
        private readonly Lock _lock = new();

        public MemoryHolder? Readers { get; set; }

        public int Applied { get; private set; }

        public long Heap { get; private set; }

        public long ReadAhead { get; private set; }

        public object? GetService(Type serviceType) => serviceType == typeof(Peaks) ? this : null;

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

    private abstract class Counting<T>(Peaks peaks) : IDocumentProjection<Count<T>>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => ["all"];

        public Count<T>? Apply(string key, Count<T>? document, ProjectedEvent projected)
        {
            peaks.Sample();
            return new((document?.Value ?? 0) + 1);
        }
    }

    [Projection("p1")] private sealed class P1(Peaks peaks) : Counting<P1>(peaks);
    [Projection("p2")] private sealed class P2(Peaks peaks) : Counting<P2>(peaks);
    [Projection("p3")] private sealed class P3(Peaks peaks) : Counting<P3>(peaks);
    [Projection("p4")] private sealed class P4(Peaks peaks) : Counting<P4>(peaks);
    [Projection("p5")] private sealed class P5(Peaks peaks) : Counting<P5>(peaks);
    [Projection("p6")] private sealed class P6(Peaks peaks) : Counting<P6>(peaks);
    [Projection("p7")] private sealed class P7(Peaks peaks) : Counting<P7>(peaks);
    [Projection("p8")] private sealed class P8(Peaks peaks) : Counting<P8>(peaks);
    [Projection("p9")] private sealed class P9(Peaks peaks) : Counting<P9>(peaks);
    [Projection("p10")] private sealed class P10(Peaks peaks) : Counting<P10>(peaks);
    [Projection("p11")] private sealed class P11(Peaks peaks) : Counting<P11>(peaks);
    [Projection("p12")] private sealed class P12(Peaks peaks) : Counting<P12>(peaks);
    [Projection("p13")] private sealed class P13(Peaks peaks) : Counting<P13>(peaks);
    [Projection("p14")] private sealed class P14(Peaks peaks) : Counting<P14>(peaks);
    [Projection("p15")] private sealed class P15(Peaks peaks) : Counting<P15>(peaks);
    [Projection("p16")] private sealed class P16(Peaks peaks) : Counting<P16>(peaks);
    [Projection("p17")] private sealed class P17(Peaks peaks) : Counting<P17>(peaks);
    [Projection("p18")] private sealed class P18(Peaks peaks) : Counting<P18>(peaks);
    [Projection("p19")] private sealed class P19(Peaks peaks) : Counting<P19>(peaks);
    [Projection("p20")] private sealed class P20(Peaks peaks) : Counting<P20>(peaks);
}
