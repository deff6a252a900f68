namespace Daybook.Projections;

/// <summary>What the driver of a consumer has to do next.</summary>
internal enum RunnerAct
{
    /// <summary>Claim the partition and read the checkpoint; answer <see cref="RunnerInput.Started"/>.</summary>
    Start,

    /// <summary>Read and decode the next batch; answer <see cref="RunnerInput.BatchRead"/>.</summary>
    Read,

    /// <summary>Apply the batch that was read, up to the checkpoint; answer <see cref="RunnerInput.Applied"/>.</summary>
    Apply,

    /// <summary>Notify the sink that the partition has caught up; answer <see cref="RunnerInput.CaughtUpTold"/>.</summary>
    TellCaughtUp,

    /// <summary>Wait out the failure; answer <see cref="RunnerInput.Paused"/> or <see cref="RunnerInput.Resumed"/>.</summary>
    Wait,
}

/// <summary>An act with its operand.</summary>
internal readonly record struct RunnerStep(RunnerAct Act, IProjectionCheckpoint? Until = null);

/// <summary>What happened, as the driver reports it to the machine.</summary>
internal abstract record RunnerInput
{
    /// <param name="Checkpoint">What the sink has stored.</param>
    /// <param name="IsAtEnd">Whether nothing follows it.</param>
    /// <param name="Skipped">How many events the sink has recorded as skipped.</param>
    internal sealed record Started(IProjectionCheckpoint Checkpoint, bool IsAtEnd, int Skipped = 0) : RunnerInput
    {
        /// <summary>The end of the journal, if the checkpoint lies beyond it.</summary>
        internal JournalOffset? LostFrom { get; init; }
    }

    /// <param name="Next">The checkpoint after the batch.</param>
    /// <param name="IsAtEnd">Whether it has all that was there when it was asked for.</param>
    /// <param name="Poison">The first event that could not be decoded; null when all could.</param>
    /// <param name="Before">Ends the batch before an event that failed, and returns the checkpoint there; null if there is none.</param>
    internal sealed record BatchRead(
        IProjectionCheckpoint Next, bool IsAtEnd, PoisonEventException? Poison, Func<RecordedEvent, IProjectionCheckpoint?> Before)
        : RunnerInput;

    internal sealed record Applied : RunnerInput;

    internal sealed record CaughtUpTold : RunnerInput;

    internal sealed record Paused : RunnerInput;

    internal sealed record Resumed(bool Skip) : RunnerInput;

    internal sealed record Failed(Exception Error) : RunnerInput;
}
