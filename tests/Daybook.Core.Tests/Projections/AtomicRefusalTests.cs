using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Testing.Projections;

namespace Daybook.Core.Tests.Projections;

/// <summary>Where an atomic projection cannot run, it does not run as an ordinary one.</summary>
public sealed class AtomicRefusalTests
{
    [Fact]
    public async Task Sink_that_cannot_store_its_position_fails_the_opening()
    {
        var builder = new DaybookBuilder().UseMemory().UseProjectionSink(_ => new(new LosingSink())).AddProjection<AtomicSums, PotSum>();

        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await builder.OpenAsync());

        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.Contains("LosingSink do not implement IAtomicWriter", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Host_outside_a_book_refuses_a_feed()
    {
        await using var host = new ProjectionHost(
            [new MemoryProjections().Writer(new AtomicSums())], MemoryEventFeed.Decoder, null, TimeProvider.System, new Random(1));

        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await host.AttachAsync(new MemoryEventFeed(default)));

        Assert.Contains("Add it to a book", refused.Message, StringComparison.Ordinal);
    }

    [Projection(Name, Atomic = true)]
    public sealed class AtomicSums : PotSums;
}
