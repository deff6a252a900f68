using Daybook.Jobs;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>What the parts of a <see cref="SideEffectRunner"/> share. Safe for many threads.</summary>
internal sealed class EffectRun
{
    private readonly Signal _signal;
    private readonly Action _changed;

    /// <param name="effect">What runs.</param>
    /// <param name="feed">The partition that it runs on.</param>
    /// <param name="context">What it shares with other runners.</param>
    /// <param name="random">Spreads its delays.</param>
    /// <param name="changed">Called outside of any lock when its progress or its obstacles have changed.</param>
    public EffectRun(SideEffect effect, IEventFeed feed, ProjectionRunnerContext context, Random random, Action changed)
    {
        (Effect, Feed, Context, _changed) = (effect, feed, context, changed);
        _signal = new Signal(context.Scheduler);
        Obstacles = new Obstacles(this, random);
        Progress = new EffectProgress(this);
    }

    public SideEffect Effect { get; }

    public IEventFeed Feed { get; }

    public ProjectionRunnerContext Context { get; }

    public Obstacles Obstacles { get; }

    public EffectProgress Progress { get; }

    /// <summary>Supervises its concurrent parts. Set before anything runs.</summary>
    public Job Job { get; set; } = null!;

    /// <summary>Cancelled when the host stops, or the run cannot continue. Set before anything runs.</summary>
    public CancellationToken Ending { get; set; }

    /// <summary>The host's own token, which is cancelled a moment before <see cref="Ending"/>.</summary>
    public CancellationToken Stopping { get; set; }

    /// <summary>Waits for a condition that depends on the progress, the obstacles or the side effect's own state.</summary>
    public ValueTask WaitForAsync(Func<bool> condition, CancellationToken cancellationToken) =>
        _signal.WaitForAsync(condition, cancellationToken);

    /// <summary>Has those who wait check their conditions.</summary>
    public void Wake() => _signal.Raise();

    public void Changed()
    {
        try
        {
            _changed();
        }
        finally
        {
            _signal.Raise();
        }
    }

    /// <summary>The message of an error, without the personal data of its event.</summary>
    public string Describe(Exception error, RecordedEvent? recorded) => Context.Decoder.Redact(recorded, ExceptionText.Of(error));

    public void Log(ProjectionState state, JournalOffset offset, Exception? error = null, RecordedEvent? recorded = null) =>
        Context.Logger.StateChanged(Effect.Id.Label, Feed.Partition, state, offset,
            error is null ? null : Describe(error, recorded), ExceptionText.Readable(error));
}
