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
        var (sink, stopped) = (new LosingSink(), new ManualTime());
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(PotHandlers)).Configure(o => o.Partitions = 1)
            .OpenAsync(time: stopped);
        var (filled, writer) = (await book.FillAsync("a", 5), sink.Writer(new PotSums()));
        await using var host = new ProjectionHost([writer], book.Running.Models.Decoder, null, stopped, new Random(1))
        {
            Context = { Watch = SinkWatch.Of(sink) },
        };
        var incomplete = new IncompleteRecord(book.Storage.Value!.Coordinator, filled.Partition);
        Assert.True(await host.StandInAsync(PotSums.Name, book.OwnerOf(filled.Partition).Feed, incomplete, default));
        await Wait.UntilAsync(
            () => host.Status is [{ State: ProjectionState.Running } status] && status.Checkpoint > filled.Offset, "it has caught up");
        using var limit = new CancellationTokenSource(Wait.Limit);

        sink.Lose();

        await host.ReachAsync(PotSums.Name, BuildTarget.Record(filled), limit.Token);
        Assert.Equal(new PotSum(5), await sink.ReadModel(new PotSums()).GetAsync("pot/a"));
    }
}
