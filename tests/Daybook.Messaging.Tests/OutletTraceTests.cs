using System.Collections.Concurrent;
using System.Diagnostics;
using Daybook.Projections;

namespace Daybook.Messaging.Tests;

/// <summary>A listener reaches all books of the process, so these tests run alone.</summary>
[CollectionDefinition(nameof(ProcessListeners), DisableParallelization = true)]
public sealed class ProcessListeners;

/// <summary>What a trace shows of an outlet, and what its messages carry.</summary>
[Collection(nameof(ProcessListeners))]
public sealed class OutletTraceTests : IDisposable
{
    private readonly RecordedSpans _spans = new();
    private readonly FlakyBroker _broker = new();

    [Fact]
    public async Task Each_attempt_to_publish_links_to_the_command_whose_context_the_message_carries()
    {
        _broker.Failures = 1;
        var request = await PublishAsync(select: null);

        var sent = _spans.Named("send (append)").Single(span => span.TraceId == request.TraceId);
        Assert.Equal(sent.Id, TraceOfMessage());
        var attempts = _spans.Named("publish notes");
        Assert.Equal([(ActivityStatusCode.Error, "Unavailable"), (ActivityStatusCode.Unset, null)],
            attempts.Select(span => (span.Status, (string?)span.GetTagItem("error.type"))));
        Assert.All(attempts, span => Assert.Equal((sent.SpanId, 1),
            (Assert.Single(span.Links).Context.SpanId, (int)span.GetTagItem("messaging.batch.message_count")!)));
    }

    [Fact]
    public async Task Context_that_the_application_gives_a_message_is_its_only_one()
    {
        const string Own = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

        await PublishAsync(each => Message.Of(each) with { Headers = new Dictionary<string, string> { ["traceparent"] = Own } });

        Assert.Equal(Own, TraceOfMessage());
    }

    public void Dispose() => _spans.Dispose();

    private string TraceOfMessage() =>
        Assert.Single(Assert.Single(_broker.Messages).Headers, header => header.Key == MessageHeaders.TraceParent).Value;

    private async Task<Activity> PublishAsync(Func<ProjectedEvent, Message?>? select)
    {
        await using var book = new OutletBook(_broker, select);
        await book.OpenAsync();
        return await RecordedSpans.RequestAsync(async () => await book.PublishedAsync(await book.NoteAsync("note/1", 1)));
    }

    private sealed class FlakyBroker : IBroker, IPublisher
    {
        public ConcurrentQueue<OutgoingMessage> Messages { get; } = new();

        public int Failures { get; set; }

        public LastMessage? Last => null;

        public ValueTask<IPublisher> ClaimAsync(Producer producer, CancellationToken cancellationToken = default) => new(this);

        public ValueTask PublishAsync(IReadOnlyList<OutgoingMessage> messages, CancellationToken cancellationToken = default)
        {
            if (Failures-- > 0)
                throw new DaybookException(ErrorCode.Unavailable, "The broker does not answer.");
            foreach (var message in messages)
                Messages.Enqueue(message);
            return ValueTask.CompletedTask;
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
