using Daybook.Core.Log;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Projections;

/// <summary>The clock stands still, so only a wait that reaches the stand-in makes it look at its sink.</summary>
public sealed class StandInWaitTests
{
    [Fact]
    public async Task Wait_makes_a_stand_in_restore_what_its_sink_has_lost()
    {
        var (sink, stopped) = (new SharedSink(), new ManualTime());
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(PotHandlers)).Configure(o => o.Partitions = 1)
            .OpenAsync(time: stopped);
        var (filled, writer) = (await book.FillAsync("a", 5), sink.Writer(new PotSums()));
        await using var host = new ProjectionHost([writer], book.Running.Models.Decoder, null, stopped, new Random(1))
        {
            Context = { Watch = SinkWatch.Of(sink) },
        };
        var (scheduler, incomplete) = (host.Context.Scheduler, new IncompleteRecord(book.Storage.Value!.Coordinator, filled.Partition));
        Assert.True(await host.StandInAsync(PotSums.Name, book.OwnerOf(filled.Partition).Feed, incomplete, new OrderedSource(1), default));
        await Wait.UntilAsync(
            () => host.Status is [{ State: ProjectionState.Running } status] && status.Checkpoint > filled.Offset, "it has caught up");
        var vacancies = new Vacancies(scheduler);
        vacancies.Set([new Vacancy(PotSums.Name, filled.Partition, default)]);
        var site = new ReadModelSite(() => 1, IsSpread: true) { Vacancies = vacancies };
        var wait = new StoredWait(writer.Projection, new VersionSampler(sink, writer.Projection, scheduler, stopped), host, site);
        using var limit = new CancellationTokenSource(Wait.Limit);

        sink.Lose();

        Assert.True(await wait.TryAsync(filled, wasOwnerAsked: false, limit.Token));
        Assert.Equal(new PotSum(5), await sink.ReadModel(new PotSums()).GetAsync("pot/a"));
    }

    private sealed class SharedSink : LosingSink, IVersionedSink
    {
        public ValueTask<IReadOnlyList<VersionCheckpoint>> ReadVersionsAsync(
            IReadOnlyList<ProjectionId> projections, bool isBackground, CancellationToken cancellationToken)
        {
            lock (Stored)
                return new([.. Stored.Select(at => new VersionCheckpoint(at.Key.Item1, at.Key.Item2, at.Value, default, true, null))]);
        }
    }
}
