using Daybook.Core.Tests.Upgrading;
using Daybook.Projections;
using Daybook.Servers;
using static Daybook.Core.Tests.Projections.States.Theater;
using Seat = Daybook.Core.Tests.Projections.States.Theater.Seat;
using static Daybook.Projections.ProjectionOrder;

namespace Daybook.Core.Tests.Projections.States;

/// <summary>Deleting an aggregate reaches the documents of <c>AddReadModel</c>.</summary>
public sealed class StateDeletionTests
{
    [Theory, InlineData(ByPartition, null), InlineData(ByCommand, null), InlineData(ByPartition, "north")]
    public async Task Document_of_a_deleted_aggregate_is_removed(ProjectionOrder order, string? tenant)
    {
        await using var book = await Builder().AddReadModel<Seat>(repliesWait: true, order: order).OpenAsync();
        using var entered = tenant is null ? null : book.EnterTenant(tenant);
        await SendAllAsync(book, new Offer("a1", 30), new Offer("a2", 40));

        await book.Admin.DeleteAggregatesAsync([new StreamId("stall-seat/a1")]);

        await Wait.UntilAsync(async () => await book.ReadModel<Seat>().GetAsync("a1") is null, "the document was gone");
        Assert.Equal(40, (await book.ReadModel<Seat>().GetAsync("a2"))!.Price);
    }

    [Fact]
    public async Task Paused_read_model_removes_the_document_when_it_resumes()
    {
        await using var book = await Builder().AddReadModel<Seat>(repliesWait: true).OpenAsync();
        await SendAllAsync(book, new Offer("a1", 30));
        await book.Admin.PauseConsumerAsync("stall_seat", "maintenance");

        await book.Admin.DeleteAggregatesAsync([new StreamId("stall-seat/a1")], new RemovalOptions { Force = true });
        await book.Admin.ResumeConsumerAsync("stall_seat");

        await Wait.UntilAsync(async () => await book.ReadModel<Seat>().GetAsync("a1") is null, "the document was gone");
    }

    [Fact]
    public async Task New_build_does_not_restore_the_document_from_tagged_events()
    {
        var stores = new ReleasedBook(builder => Add(builder));
        await using (var first = await stores.OpenAsync())
        {
            await SendAllAsync(first, new Engage("lear", "ann", "Cordelia"));
            await first.Admin.DeleteAggregatesAsync([new StreamId("actor/ann")]);
        }

        await using var book = await stores.Builder().AddReadModel<Actor>(repliesWait: true).OpenAsync();
        await SendAllAsync(book, new Engage("lear", "bob", "Fool"));

        Assert.NotNull(await book.ReadModel<Actor>().GetAsync("bob"));
        Assert.Null(await book.ReadModel<Actor>().GetAsync("ann"));
    }
}
