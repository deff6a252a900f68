using System.Collections.Concurrent;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// Collects the results of the projections' first claims on their sink. Two books in separate folders cannot fence each other, so a shared
/// sink is the only place where they meet: the one that finds only the other's checkpoints must accept no commands.
/// </summary>
/// <param name="readiness">Gets the results.</param>
/// <param name="scheduler">Runs those who wait.</param>
internal sealed class SinkClaims(BookReadiness readiness, Scheduler scheduler)
{
    private readonly ConcurrentDictionary<ProjectionId, bool> _tried = new();
    private readonly Signal _changed = new(scheduler);

    /// <summary>Whether the book's store is open in one process only. Set before the first claim.</summary>
    public bool IsBookLocal { get; set; }

    /// <inheritdoc cref="BookReadiness.NoteOriginal"/>
    public void NoteOriginal() => readiness.NoteOriginal();

    /// <summary>Notes the end of an attempt to start the current build of a consumer on a partition.</summary>
    public void Tried(ProjectionId consumer, bool hasCheckpoint, Exception? failure)
    {
        if (failure is null && hasCheckpoint)
            readiness.NoteCheckpoint();
        else if (IsBookLocal && ProjectionErrors.IsForeign(failure))
            readiness.NoteConflict((DaybookException)failure!);
        if (_tried.TryAdd(consumer, true))
            _changed.Raise();
    }

    /// <summary>Waits until each projection has tried once, on any partition.</summary>
    public ValueTask TriedAsync(IReadOnlyList<ProjectionId> projections) =>
        _changed.WaitForAsync(() => projections.All(_tried.ContainsKey), CancellationToken.None);
}
