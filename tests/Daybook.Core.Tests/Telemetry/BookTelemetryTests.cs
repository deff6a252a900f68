using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Tests.Telemetry;

/// <summary>Listeners reach all books of the process, and no other thread may read a simulated one. So these tests run alone.</summary>
[CollectionDefinition(nameof(ProcessListeners), DisableParallelization = true)]
public sealed class ProcessListeners;

/// <summary>What a listener of the name <c>Daybook</c> sees of a book.</summary>
[Collection(nameof(ProcessListeners))]
public sealed class BookTelemetryTests : IDisposable
{
    private readonly ConcurrentQueue<Activity> _activities = new();
    private readonly ConcurrentQueue<(string Instrument, double Value, string Tags, Activity? Within)> _measurements = new();
    private readonly ActivityListener _traces;
    private readonly MeterListener _metrics = new();

    public BookTelemetryTests()
    {
        _traces = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "Daybook",
            Sample = (ref _) => ActivitySamplingResult.AllData,
            ActivityStopped = _activities.Enqueue,
        };
        ActivitySource.AddActivityListener(_traces);
        _metrics.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Name == "Daybook")
                listener.EnableMeasurementEvents(instrument);
        };
        _metrics.SetMeasurementEventCallback<double>((instrument, value, tags, _) => _measurements.Enqueue(
            (instrument.Name, value, string.Join(' ', tags.ToArray().Select(tag => $"{tag.Key}={tag.Value}")), Activity.Current)));
        _metrics.Start();
    }

    [Fact]
    public async Task Command_its_projection_its_reaction_and_what_that_sends_belong_to_one_trace()
    {
        await using (var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(BellHandlers)).AddReaction<Echo>()
            .AddProjection<Bells, Bell>().OpenAsync())
        {
            var rung = Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Ring("telemetry-a", true), CommandId.From("ring", "1")));
            await book.Projections.WaitForAsync("bells", rung.Position);
            await book.Projections.WaitForAsync("reaction:echo", rung.Position);
        }
        var ring = _activities.Single(
            activity => Equals(activity.GetTagItem("messaging.message.id"), CommandId.From("ring", "1").ToString()));
        Assert.Equal("send Ring", ring.OperationName);
        Assert.Equal("accepted", ring.GetTagItem("daybook.outcome"));
        var react = _activities.Single(activity => activity.OperationName == "react echo" && activity.ParentSpanId == ring.SpanId);
        Assert.Equal("send Ring", _activities.Single(activity => activity.ParentSpanId == react.SpanId).OperationName);
        Assert.Contains(_activities,
            activity => activity.OperationName == "process bells" && activity.Links.Any(link => link.Context.SpanId == ring.SpanId));
    }

    [Fact]
    public async Task Outcomes_and_failures_are_measured_and_a_projection_that_is_behind_is_seen()
    {
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(BellHandlers)).AddProjection<Bells, Bell>()
            .OpenAsync();
        await book.SendAsync(new Ring("telemetry-b", false), CommandId.From("ring", "2"));
        await book.SendAsync(new Ring("silent", false), CommandId.From("ring", "3"));
        await Assert.ThrowsAsync<DaybookException>(
            async () => await book.SendAsync(new Ring("broken", false), CommandId.From("ring", "4")));
        await book.SendAsync(new Ring("telemetry-b", false), CommandId.From("ring", "5"),
            new CommandOptions { ExpectedVersion = ExpectedVersion.NoStream });
        foreach (var outcome in new[] { "accepted", "rejected", "HandlerFailed", "conflict" })
            Assert.Contains(_measurements,
                each => each.Instrument == "daybook.command.duration" && each.Tags == $"daybook.command=Ring daybook.outcome={outcome}");
        _metrics.RecordObservableInstruments();
        Assert.Contains(_measurements, each => each is { Instrument: "daybook.partition.owned", Value: 1 });
        Assert.Contains(_measurements, each => each is { Instrument: "daybook.memory.budget", Value: > 0 });
        Assert.Contains(_measurements, each => each is { Instrument: "daybook.memory.held" });
        Assert.Contains(_measurements,
            each => each.Instrument == "daybook.projection.lag"
                && each.Tags.StartsWith("daybook.projection=bells", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Commands_beyond_the_limit_are_measured_and_traced_only_within_an_activity()
    {
        using var request = new Activity("request");
        var (alone, within) = (CommandId.From("ring", "7"), CommandId.From("ring", "8"));
        await using (var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(BellHandlers))
            .Configure(options => options.MaxTracesPerSecond = 0).OpenAsync())
        {
            await book.SendAsync(new Ring("telemetry-d", false), alone);
            request.Start();
            await book.SendAsync(new Ring("telemetry-e", false), within);
        }
        var traced = Assert.Single(_activities, activity => activity.ParentSpanId == request.SpanId);
        Assert.Equal(within.ToString(), traced.GetTagItem("messaging.message.id"));
        Assert.DoesNotContain(_activities, activity => Equals(activity.GetTagItem("messaging.message.id"), alone.ToString()));
        Assert.Contains(_measurements, each => each.Tags == "daybook.command=Ring daybook.outcome=accepted");
    }

    [Fact]
    public async Task Trace_id_that_is_not_in_the_W3C_format_stops_no_projection_and_no_reaction()
    {
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(BellHandlers)).AddReaction<Echo>()
            .AddProjection<Bells, Bell>().OpenAsync();
        using var request = new Activity("request").SetParentId("|older-service.1.").Start();
        var rung = Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Ring("telemetry-g", true), CommandId.From("ring", "10")));

        await book.Projections.WaitForAsync("bells", rung.Position);
        await book.Projections.WaitForAsync("reaction:echo", rung.Position);
    }

    [Fact]
    public async Task Append_is_traced_and_measured_as_a_command_is()
    {
        await using var book = await new DaybookBuilder().UseMemory().OpenAsync();
        var (stream, events) = (new StreamId("notes/1"), new[] { new EventData("noted", "{}"u8.ToArray()) });
        await book.Streams.AppendAsync(stream, ExpectedVersion.NoStream, events, CommandId.From("note", "1"));
        await book.Streams.AppendAsync(stream, ExpectedVersion.NoStream, events, CommandId.From("note", "2"));

        Assert.All(["accepted", "conflict"],
            outcome => Assert.Contains(_measurements, each => each.Tags == $"daybook.command=(append) daybook.outcome={outcome}"));
        var trace = (await book.Streams.ReadAsync(stream).SingleAsync()).Metadata.TraceParent;
        Assert.Equal("send (append)", _activities.Single(activity => activity.Id == trace).OperationName);
    }

    /// <summary>OpenTelemetry makes an exemplar of the activity that is current during a measurement.</summary>
    [Fact]
    public async Task Duration_of_a_command_is_recorded_within_its_activity()
    {
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(BellHandlers)).OpenAsync();
        await book.SendAsync(new Ring("telemetry-f", false), CommandId.From("ring", "9"));
        Assert.Contains(_measurements, each => each is { Instrument: "daybook.command.duration", Within.OperationName: "send Ring" });
    }

    [Fact]
    public async Task Commands_of_several_books_are_told_apart_by_their_keys()
    {
        var builder = new DaybookBuilder().UseMemory().AddHandlers(typeof(BellHandlers));
        builder.Setup.UseSeams(_ => new BookSeams { ObservedAs = "tower" });
        await using var book = await builder.OpenAsync();
        await book.SendAsync(new Ring("telemetry-c", false), CommandId.From("ring", "6"));
        Assert.Contains(_measurements, each => each.Tags == "daybook.command=Ring daybook.outcome=accepted daybook.book=tower");
    }

    /// <summary>OpenTelemetry drops an instrument for all books when one of its name is disposed of.</summary>
    [Fact]
    public async Task Instruments_outlive_the_books_that_they_observe()
    {
        var ended = 0;
        using var listener = new MeterListener { MeasurementsCompleted = (_, _) => Interlocked.Increment(ref ended) };
        listener.InstrumentPublished = (instrument, all) =>
        {
            if (instrument.Meter.Name == "Daybook")
                all.EnableMeasurementEvents(instrument);
        };
        listener.Start();
        await (await new DaybookBuilder().UseMemory().AddHandlers(typeof(BellHandlers)).OpenAsync()).DisposeAsync();
        Assert.Equal(0, ended);
    }

    public void Dispose()
    {
        _traces.Dispose();
        _metrics.Dispose();
    }

    [EventType("telemetry.rung")]
    internal sealed record Rung(bool Echoes);

    internal sealed record Bell
    {
        public static Bell Create(Rung e) => new();
    }

    internal sealed record Ring(string Bell, bool Echoes);

    internal static class BellHandlers
    {
        public static Decision Handle(Ring c, Bell? bell) => c.Bell switch
        {
            "silent" => Decision.Reject("silent"),
            "broken" => throw new InvalidOperationException("the bell is broken"),
            _ => Decision.Emit(new Rung(c.Echoes)),
        };
    }

    [Reaction("echo")]
    internal sealed class Echo : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Rung { Echoes: true };

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            await context.Book.SendAsync(new Ring("telemetry-echo", false), context.Id.ToCommandId(), context.FromEvent, cancellationToken);
    }

    [Projection("bells")]
    internal sealed class Bells : IDocumentProjection<Bell>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [projected.Recorded.Stream.Value];

        public Bell? Apply(string key, Bell? document, ProjectedEvent projected) => new();
    }
}
