using Daybook.Projections;
using Daybook.Scheduling;
using Daybook.Servers;
using Daybook.Testing.Projections;
using Daybook.Testing.Simulation;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Projections;

/// <summary>A process reads version 1, which another process runs, while version 2 is ahead.</summary>
public sealed class ReadModelGateTests
{
    private static readonly ProjectionId s_read = new("lines", 1);
    private static readonly BuildTarget s_last = BuildTarget.Record(new(default, new JournalOffset(9)));

    [Fact]
    public async Task Read_makes_the_owner_store_the_checkpoint_of_records_that_it_has_ignored()
    {
        var (sink, asked) = (new TwoVersions(), new List<(string, Position)>());
        var options = new ProjectionOptions { ReadModelWait = Wait.Limit };
        await using var host = new ProjectionHost([], MemoryEventFeed.Decoder, options, TimeProvider.System, new Random(1));
        var site = new ReadModelSite(() => 1, IsSpread: false)
        {
            WaitAtOwner = (projection, position, _) =>
            {
                asked.Add((projection, position));
                sink.Stored = position.Offset.Plus(1);
                return default;
            },
        };

        await new ReadModelGate(s_read, sink, host, site).PassAsync(isStale: false, default);

        Assert.Equal(("lines", new Position(default, new JournalOffset(9))), Assert.Single(asked));
    }

    [Fact]
    public async Task Wait_asks_the_owner_but_trusts_only_the_sink_even_if_the_clock_stands_still()
    {
        var (sink, asked, stopped) = (new TwoVersions(), 0, new ManualTime());
        var site = new ReadModelSite(() => 1, IsSpread: false)
        {
            WaitAtOwner = (_, position, _) =>
            {
                if (++asked == 2)
                    sink.Stored = position.Offset.Plus(1);
                return default;
            },
        };
        var link = new BuildLink(s_read, site, Scheduler.ThreadPool, stopped)
        {
            Sampler = new(sink, s_read, Scheduler.ThreadPool, stopped),
        };
        using var limit = new CancellationTokenSource(Wait.Limit);

        await link.AtOwnersAsync(s_last, limit.Token);
        Assert.Equal(2, asked);
    }

    [Theory]
    [InlineData(null, false, true)]
    [InlineData(ProjectionState.Stopped, false, true)]
    [InlineData(ProjectionState.CatchingUp, false, false)]
    [InlineData(null, true, false)]
    public void Wait_fails_if_no_process_runs_the_version_or_will(ProjectionState? state, bool standsIn, bool fails)
    {
        var (scheduler, sink) = (new SimulatedScheduler(1), new TwoVersions { State = state });
        scheduler.Run(async () =>
        {
            var site = new ReadModelSite(() => 1, IsSpread: true) { Vacancies = standsIn ? new Vacancies(scheduler) : null };
            site.Vacancies?.Set([new Vacancy("lines", default, default)]);
            var link = new BuildLink(s_read, site, scheduler, scheduler.Time) { Sampler = new(sink, s_read, scheduler, scheduler.Time) };

            var waiting = link.AtOwnersAsync(s_last, default).AsTask();
            await scheduler.DelayAsync(TimeSpan.FromMinutes(1), scheduler.Time);
            sink.Stored = new JournalOffset(10);

            if (fails)
                Assert.Equal(ErrorCode.Unavailable, (await Assert.ThrowsAsync<DaybookException>(() => waiting)).Code);
            else
                Assert.Empty(await waiting);
        });
    }

    private sealed class TwoVersions : IProjectionSink, IVersionedSink
    {
        public ProjectionState? State { get; init; } = ProjectionState.Running;

        public JournalOffset Stored { get; set; } = new(5);

        public ValueTask<IReadOnlyList<VersionCheckpoint>> ReadVersionsAsync(
            IReadOnlyList<ProjectionId> projections, bool isBackground, CancellationToken cancellationToken) =>
            new([Running(s_read, Stored) with { State = State }, Running(new ProjectionId("lines", 2), new JournalOffset(10))]);

        public IProjectionWriter Writer<TDocument>(IDocumentProjection<TDocument> projection)
            where TDocument : class => throw new NotSupportedException();

        public IReadModel<TDocument> ReadModel<TDocument>(IDocumentProjection<TDocument> projection)
            where TDocument : class => throw new NotSupportedException();

        private static VersionCheckpoint Running(ProjectionId version, JournalOffset next) =>
            new(version, default, next, new Epoch(1), HasCaughtUp: true, Book: null) { State = ProjectionState.Running };
    }
}
