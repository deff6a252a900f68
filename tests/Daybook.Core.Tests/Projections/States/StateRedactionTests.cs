using Daybook.Core.Tests.Upgrading;
using Daybook.Projections;
using Daybook.Servers;
using static Daybook.Core.Tests.Projections.States.Theater;
using Seat = Daybook.Core.Tests.Projections.States.Theater.Seat;
using static Daybook.Projections.ProjectionOrder;

namespace Daybook.Core.Tests.Projections.States;

/// <summary>A redaction reaches the documents of <c>AddReadModel</c>.</summary>
public sealed class StateRedactionTests
{
    private const string Secret = "4111111111111111";

    [Theory, InlineData(ByPartition, false), InlineData(ByCommand, false), InlineData(ByPartition, true)]
    public async Task Document_loses_the_value_and_goes_on(ProjectionOrder order, bool isTruncated)
    {
        await using var book = await new ReleasedBook(builder => Add(builder)).Builder()
            .Configure(options => options.Partitions = isTruncated ? 1 : 4)
            .AddReadModel<Seat>(repliesWait: true, order: order).OpenAsync();
        await SendAllAsync(book, new Offer("a1", 30));
        if (isTruncated)
            await ReleasedBook.TruncateAsync(book);
        await SendAllAsync(book, new Hold("a1", Secret));

        await book.Admin.RedactAsync(new RedactionRequest(new("stall-seat/a1"), [2], [new("by")], "PCI"));

        await Wait.UntilAsync(async () => (await book.ReadModel<Seat>().GetAsync("a1"))!.Holder == "[redacted]", "the value was gone");
        await SendAllAsync(book, new Hold("a1", "bob"));
        Assert.Equal((await book.ReadAsync<Seat>("a1")).State, await book.ReadModel<Seat>().GetAsync("a1"));
    }

    [Fact]
    public async Task Commands_during_a_redaction_are_applied_once()
    {
        await using var book = await Builder().AddReadModel<Seat>(repliesWait: true).OpenAsync();
        await SendAllAsync(book, new Offer("a1", 30), new Hold("a1", Secret));

        var redaction = book.Admin.RedactAsync(new RedactionRequest(new("stall-seat/a1"), [2], [new("by")], "PCI")).AsTask();
        var unwaited = new CommandOptions { WaitFor = [] };
        for (var sent = 0; sent < 2000 && !redaction.IsCompleted; sent++)
            await book.SendAsync(new Hold("a1", "bob"), new CommandId(Guid.NewGuid()), unwaited);
        await redaction;
        await SendAllAsync(book, new Hold("a1", "eve"));

        Assert.Equal((await book.ReadAsync<Seat>("a1")).State, await book.ReadModel<Seat>().GetAsync("a1"));
    }

    [Fact]
    public async Task Copy_of_a_tagged_event_is_redacted_in_a_tenant()
    {
        await using var book = await Builder().AddReadModel<Actor>(repliesWait: true).OpenAsync();
        using var entered = book.EnterTenant("north");
        await SendAllAsync(book, new Engage("lear", "ann", Secret), new Engage("faust", "ann", "Gretchen"));

        await book.Admin.RedactAsync(new RedactionRequest(new("play/lear"), [1], [new("role")], "PCI"));

        await Wait.UntilAsync(async () => (await book.ReadModel<Actor>().GetAsync("ann"))!.Roles == "[redacted], Gretchen", "it was gone");
        Assert.Equal((await book.ReadAsync<Actor>("ann")).State, await book.ReadModel<Actor>().GetAsync("ann"));
    }

    [Theory, InlineData(ByPartition), InlineData(ByCommand)]
    public async Task New_build_passes_a_notice_that_later_events_follow(ProjectionOrder order)
    {
        var stores = new ReleasedBook(builder => Add(builder));
        await using (var first = await stores.OpenAsync())
        {
            await SendAllAsync(first, new Offer("a1", 30), new Hold("a1", Secret));
            await first.Admin.RedactAsync(new RedactionRequest(new("stall-seat/a1"), [2], [new("by")], "PCI"));
            await SendAllAsync(first, new Hold("a1", "bob"));
        }

        await using var book = await stores.Builder().AddReadModel<Seat>(repliesWait: true, order: order).OpenAsync();
        await SendAllAsync(book, new Hold("a1", "eve"));

        Assert.Equal((await book.ReadAsync<Seat>("a1")).State, await book.ReadModel<Seat>().GetAsync("a1"));
    }

    [Fact]
    public void Document_of_unknown_version_is_not_guessed()
    {
        var aggregate = Builder().BuildModel().Aggregate(typeof(Actor));
        var redacted = new RedactedState(aggregate, new("actor/ann")) { Kept = new Actor("[redacted]") };
        redacted.AddLater(new Actor("[redacted], Fool"));

        Assert.Equal(new Actor("[redacted], Fool"), redacted.Replace(new Actor("[redacted], Fool")));
        var error = Assert.Throws<DaybookException>(() => redacted.Replace(new Actor(Secret)));
        Assert.Contains("Rebuild the read model", error.Message, StringComparison.Ordinal);
    }
}
