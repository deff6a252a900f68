using System.Diagnostics;
using Daybook.Core.Common;
using Daybook.Diagnostics;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Servers;
using Daybook.Testing;
using Daybook.Testing.Time;
using static Daybook.Core.Tests.Telemetry.Shop;

#pragma warning disable DAYBOOK900 // the test provides its own table

namespace Daybook.Core.Tests.Telemetry;

/// <summary>A span shows the failure of its work, without the message.</summary>
[Collection(nameof(ProcessListeners))]
public sealed class FailedSpanTests : IDisposable
{
    private readonly RecordedSpans _spans = new();

    [Fact]
    public async Task Every_attempt_of_a_reaction_that_throws_is_an_error()
    {
        await using var book = await Builder().AddReaction<Receipts>().OpenAsync();
        await book.SendAsync(new Place("17"), NewId());
        await book.WaitUntilSettledAsync();

        Assert.Equal([1, 2, 3], _spans.Named("react receipts").Select(span => (int)span.GetTagItem("daybook.attempt")!));
        Assert.All(_spans.Named("react receipts"), span => AssertFailed(span, "System.TimeoutException"));
    }

    [Fact]
    public async Task Batch_of_a_projection_that_throws_is_an_error()
    {
        await using var book = await Builder().AddProjection<Broken, Order>().OpenAsync();
        await book.SendAsync(new Place("17"), NewId());

        await Wait.UntilAsync(() => _spans.Named("process broken").Any(span => span.Links.Any()), "the batch has ended");
        AssertFailed(_spans.Named("process broken").First(span => span.Links.Any()), "PoisonEvent");
    }

    [Fact]
    public async Task Timer_whose_handler_throws_is_an_error_in_the_trace_that_set_it_even_when_it_is_retried()
    {
        var time = new ManualTime();
        await using var book = await Builder().OpenAsync(time: time);
        var request = await RecordedSpans.RequestAsync(async () => await book.SendAsync(new BreakLater("17"), NewId()));
        await book.WaitUntilSettledAsync();
        time.Advance(Pause);
        await Assert.ThrowsAsync<DaybookException>(() => book.WaitUntilSettledAsync());

        Assert.Equal([request.TraceId, request.TraceId], _spans.Named("fire Break").Select(span => span.TraceId));
        Assert.All(_spans.Named("fire Break").Concat(_spans.Named("send Break")), span => AssertFailed(span, "HandlerFailed"));
        Assert.Equal("Caused by System.FormatException", _spans.Named("send Break")[0].StatusDescription);
    }

    [Fact]
    public async Task Queued_command_that_becomes_a_dead_letter_is_an_error()
    {
        var (outbox, builder) = (new MemoryOutbox(), Builder());
        outbox.AddTo(builder);
        await using var book = await builder.OpenAsync();

        await RecordedSpans.RequestAsync(() => outbox.QueueAsync(book, new Break("17")));

        AssertFailed(await _spans.FirstAsync("relay outbox"), "HandlerFailed");
    }

    [Fact]
    public async Task Command_in_doubt_is_an_error()
    {
        var id = NewId();
        await new CommandTelemetry("", 100).SendAsync("Doubt", id, static sent => new(new Outcome.InDoubt(sent, Address)), id);

        AssertFailed(Assert.Single(_spans.Named("send Doubt")), "in_doubt");
    }

    [Theory, InlineData(true, ActivityStatusCode.Unset), InlineData(false, ActivityStatusCode.Error)]
    public async Task Cancellation_is_an_error_unless_the_work_was_told_to_stop(bool stops, ActivityStatusCode status)
    {
        await Assert.ThrowsAsync<OperationCanceledException>(async () => await BookTelemetry.TakeOver(new(0), new CancellationToken(stops))
            .RunAsync(_ => ValueTask.FromException(new OperationCanceledException())));

        Assert.Equal(status, Assert.Single(_spans.Named("take over partition")).Status);
    }

    public void Dispose() => _spans.Dispose();

    private static void AssertFailed(Activity span, string type)
    {
        Assert.Equal((ActivityStatusCode.Error, type), (span.Status, span.GetTagItem("error.type")));
        var tags = span.TagObjects.Concat(span.Events.SelectMany(each => each.Tags));
        Assert.DoesNotContain(Address, $"{span.StatusDescription} {string.Join(' ', tags)}", StringComparison.Ordinal);
    }

    [Reaction("receipts")]
    internal sealed class Receipts : IReaction
    {
        public RetryPolicy Retry => new() { MaxAttempts = 3, Then = GiveUp.DeadLetter };

        public bool Concerns(ProjectedEvent projected) => projected.Body is Changed;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => throw new TimeoutException(Address);
    }

    [Projection("broken")]
    internal sealed class Broken : IDocumentProjection<Order>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Changed e ? [e.Order] : [];

        public Order? Apply(string key, Order? document, ProjectedEvent projected) => throw new FormatException(Address);
    }
}
