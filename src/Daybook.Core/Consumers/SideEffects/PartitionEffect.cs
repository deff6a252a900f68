using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>What a side effect does with the events of one partition under one owner. Its runner makes one call at a time.</summary>
internal abstract class PartitionEffect : IAsyncDisposable
{
    /// <summary>What is failing or late in work that it does apart from events, and for how long; null when nothing is.</summary>
    public virtual (string Reason, TimeSpan Lasting)? Trouble => null;

    /// <summary>A sentence to add to the error in its status; null for none.</summary>
    public virtual string? Remark => null;

    /// <summary>Is cancelled when effects are found to be lost, so that it must be resumed.</summary>
    public virtual CancellationToken Loss => CancellationToken.None;

    /// <summary>Does what must be done before the book counts as open, even while side effects are off.</summary>
    public virtual ValueTask PrepareAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

    /// <summary>Begins, or continues after a failure of the runner. The sink has just accepted the epoch.</summary>
    /// <returns>The offset to read from.</returns>
    public abstract ValueTask<JournalOffset> ResumeAsync(CancellationToken cancellationToken);

    /// <summary>Takes the next events. It tells the run's <see cref="EffectProgress"/> when they are finished.</summary>
    /// <exception cref="PoisonEventException">It gets the records before that event again, and the runner then parks.</exception>
    public abstract ValueTask TakeAsync(ProjectionBatch batch, CancellationToken cancellationToken);

    /// <summary>Waits for what it has begun, and closes what it holds open. The run is cancelled by then. Never throws.</summary>
    public abstract ValueTask DisposeAsync();
}
