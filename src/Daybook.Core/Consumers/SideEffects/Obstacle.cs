using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>Why one activity of a side effect makes no progress: an event's delivery, the reading, or the storing of progress.</summary>
/// <param name="Error">Its last error.</param>
/// <param name="Offset">The record that progress cannot pass because of it.</param>
/// <param name="State">Retrying, parked or stopped.</param>
/// <param name="Failures">Its failures in a row.</param>
/// <param name="Since">The timestamp of the first.</param>
/// <param name="Resumed">Settled when an operator asks to retry or skip.</param>
internal sealed record Obstacle(
    Exception Error, JournalOffset Offset, ProjectionState State, int Failures, long Since, Promise<bool> Resumed)
{
    /// <summary>The worst comes first: stopped, then parked, then retrying; and of those the oldest.</summary>
    public static IComparer<Obstacle> Order { get; } = Comparer<Obstacle>.Create(static (one, other) =>
        (other.State, one.Offset.Value, one.Number).CompareTo((one.State, other.Offset.Value, other.Number)));

    /// <summary>Counts the obstacles of a run.</summary>
    public required long Number { get; init; }

    /// <summary>How many of its failures are not known to pass.</summary>
    public required int UnknownFailures { get; init; }

    /// <summary>The event that it has failed on; null if it is about no single event.</summary>
    public RecordedEvent? Recorded => (Error as RetryEventException)?.Recorded ?? (Error as PoisonEventException)?.Recorded;

    /// <summary>Where the activity has last parked; null if it has not.</summary>
    public ParkingSpot? Spot { get; set; }

    /// <summary>Whether an operator has asked to skip its event. Guarded by the lock of <see cref="Obstacles"/>.</summary>
    public bool IsSkipped { get; set; }
}

/// <summary>Why an activity continues after an obstacle.</summary>
internal enum Resumption
{
    /// <summary>Its delay is over.</summary>
    Due,

    /// <summary>An operator has asked for a retry.</summary>
    Retried,

    /// <summary>An operator has had its event skipped. The progress knows that.</summary>
    Skipped,
}
