using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>What the parts of a <see cref="ReactionWindow"/> share. Safe for many threads.</summary>
internal sealed class WindowContext(ProjectionId reaction, ProjectionRunnerContext runner, Random random)
{
    private readonly Lock _lock = new();

    public Scheduler Scheduler => runner.Scheduler;

    public TimeProvider Time => runner.Time;

    public TimeSpan OverdueAfter => runner.Options.OverdueAfter;

    public TimeSpan DelayAfter(int failures, RetryPolicy policy)
    {
        lock (_lock)
            return ReactionSettings.DelaysOf(policy, runner.Options).After(failures, random.NextDouble());
    }

    /// <summary>The message of an error, without the personal data of its event.</summary>
    public string Describe(Exception error, RecordedEvent? recorded) => runner.Decoder.Redact(recorded, ExceptionText.Of(error));

    public void Log(ProjectionState state, Position position, Exception error, RecordedEvent? recorded) => runner.Logger.StateChanged(
        reaction.Label, position.Partition, state, position.Offset, Describe(error, recorded), ExceptionText.Readable(error));

    /// <summary>Decodes an event that has waited, since a person in it may have been forgotten in the meantime.</summary>
    public async ValueTask<ProjectedEvent> DecodeAgainAsync(ProjectedEvent projected, CancellationToken cancellationToken)
    {
        await runner.Decoder.PrepareAsync([projected.Recorded], cancellationToken).ConfigureAwait(false);
        return projected with { Body = runner.Decoder.Decode(projected.Recorded) ?? projected.Body };
    }
}
