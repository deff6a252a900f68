using Daybook.Jobs;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Testing.Compliance;
using Daybook.Testing.Projections;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Projections;

/// <summary>What the supervisor knows about a projection.</summary>
public sealed class RunnerJobTests
{
    private static readonly TimeSpan s_overMinute = TimeSpan.FromSeconds(61);

    private readonly MemoryEventFeed _feed = new(default);
    private readonly ManualTime _time = new();

    [Fact]
    public async Task Projection_is_idle_only_when_it_has_applied_every_event()
    {
        await using var runs = new Runs();
        await runs.Host.AttachAsync(_feed);
        for (var count = 1; count <= 200; count++)
        {
            _feed.Append("s", new Added(1, "a"));
            await runs.Host.Context.Jobs.IdleAsync(Runs.Limit);
            Assert.Equal(count, await runs.SumAsync("a"));
        }
    }

    [Fact]
    public async Task Projection_that_hangs_is_stuck_until_it_returns()
    {
        using var release = new ManualResetEventSlim();
        var code = new Blocking(release);
        await using var host = HostOf(new MemoryProjectionWriter<Tally>(code), MemoryEventFeed.Decoder);
        await host.AttachAsync(_feed);
        _feed.Append("s", new Added(1, "a"));
        await code.Entered.Task.WaitAsync(Runs.Limit);

        _time.Advance(s_overMinute);

        var job = Assert.Single(host.Context.Jobs.Status());
        release.Set();
        Assert.Equal(
            "projection blocking on partition 0 has made no progress for 61 s while applying events.", $"{job.Title()} {job.Problem()}");
        Assert.True(job is { IsStuck: true, IsCritical: true });
        await host.Context.Jobs.IdleAsync(Runs.Limit);
        _time.Advance(s_overMinute);
        Assert.False(Assert.Single(host.Context.Jobs.Status()).IsStuck);
    }

    [Fact]
    public async Task Parked_projection_is_blocked_until_its_partition_is_lost()
    {
        using var ownership = new CancellationTokenSource();
        await using var runs = new Runs { Unknown = { nameof(Added) } };
        _feed.Append("s", new Added(1, "a"));
        await runs.Host.AttachAsync(_feed, null, ownership.Token, Runs.Limit);
        await runs.Host.Context.Jobs.SettledAsync(Runs.Limit);

        var job = Assert.Single(runs.Host.Context.Jobs.Status());
        Assert.Equal(JobState.Waiting, job.State);
        Assert.Contains("IProjections.Retry", job.Reason, StringComparison.Ordinal);
        await ownership.CancelAsync();
        Assert.Empty(runs.Host.Context.Jobs.Status());
    }

    [Fact]
    public async Task Unexpected_exception_restarts_the_runner_from_its_checkpoint()
    {
        var model = new MemoryProjectionWriter<Tally>(new CountingProjection());
        var writer = new FaultyWriter(model);
        await using var host = HostOf(writer, new BrokenDecoder());
        await host.AttachAsync(_feed);
        await host.WaitForAsync(Runs.Tally, _feed.Append("s", new Added(1, "a")), Runs.Limit);
        writer.AfterApply.Enqueue(new IOException());

        var waiting = host.WaitForAsync(Runs.Tally, _feed.Append("s", new Added(1, "a")), Runs.Limit);
        await host.Context.Jobs.SettledAsync(Runs.Limit);

        Assert.Equal($"InvalidOperationException: {BrokenDecoder.Message}", Assert.Single(host.Context.Jobs.Status()).Reason);
        _time.Advance(s_overMinute);
        await waiting;
        Assert.Equal(2, (await model.GetAsync("a"))!.Sum);
    }

    private ProjectionHost HostOf(IProjectionWriter writer, IEventDecoder decoder) => new([writer], decoder, null, _time, new Random(1));

    /// <summary>Throws while a runner records another failure.</summary>
    private sealed class BrokenDecoder : IEventDecoder
    {
        public const string Message = "The decoder is broken.";

        int IEventDecoder.Erasures => throw new InvalidOperationException(Message);

        public object? Decode(RecordedEvent recorded) => MemoryEventFeed.Decoder.Decode(recorded);
    }

    [Projection("blocking")]
    private sealed class Blocking(ManualResetEventSlim release) : IDocumentProjection<Tally>
    {
        public TaskCompletionSource Entered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public IEnumerable<string> KeysOf(ProjectedEvent projected) => ["a"];

        public Tally? Apply(string key, Tally? document, ProjectedEvent projected)
        {
            Entered.TrySetResult();
            release.Wait();
            return document;
        }
    }
}

/// <summary>Throws while a runner describes another failure, where it expects no exception.</summary>
internal sealed class BrokenRedactor : IEventDecoder
{
    public const string Message = "The redactor is broken.";

    public object? Decode(RecordedEvent recorded) => MemoryEventFeed.Decoder.Decode(recorded);

    string IEventDecoder.Redact(RecordedEvent? recorded, string text) => throw new InvalidOperationException(Message);
}
