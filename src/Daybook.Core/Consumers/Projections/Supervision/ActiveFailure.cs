using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>Why one activity of a consumer makes no progress: its runner, the delivery of an event, or the storing of progress.</summary>
/// <param name="Activity">Identifies what has failed.</param>
/// <param name="Error">Its last error.</param>
/// <param name="Text">The message, without the personal data of the event.</param>
/// <param name="Offset">The record that progress cannot pass because of it.</param>
/// <param name="State">Retrying, parked or stopped.</param>
/// <param name="Resumed">Ends its wait early.</param>
internal sealed record ActiveFailure(
    object Activity, Exception Error, string Text, JournalOffset Offset, ProjectionState State, Promise<bool> Resumed)
{
    /// <summary>The worst comes first: stopped, then parked, then retrying; and of those the oldest.</summary>
    public static IComparer<ActiveFailure> Order { get; } = Comparer<ActiveFailure>.Create(static (one, other) =>
        (other.State, one.Offset.Value, one.Number).CompareTo((one.State, other.Offset.Value, other.Number)));

    /// <summary>Counts the failures of a run.</summary>
    public required long Number { get; init; }

    /// <summary>The consecutive failures of the activity, and how many of them are not known to be transient.</summary>
    public required (int All, int Unknown) Count { get; init; }

    /// <summary>The timestamp of the first of them.</summary>
    public required long Since { get; init; }

    /// <summary>The <see cref="IEventDecoder.Erasures"/> when it happened.</summary>
    public int Erasures { get; init; }

    public required TimeSpan Delay { get; init; }

    public bool IsOfRunner => Activity == ActiveFailures.Runner;

    public RecordedEvent? Recorded => EventOf(Error);

    /// <summary>Where the activity has last parked; null if it has not.</summary>
    public ParkingSpot? Spot { get; set; }

    /// <summary>Guarded by the lock of <see cref="ActiveFailures"/>.</summary>
    public Resumption Resumption { get; set; }

    /// <summary>The <see cref="Text"/>, unless it is about an event and may quote what was erased since.</summary>
    public string TextNow(IEventDecoder decoder) => Recorded is null || Erasures == decoder.Erasures ? Text : ErasedErrors.Text;

    /// <returns>Null if the error is about no single event.</returns>
    public static RecordedEvent? EventOf(Exception error) =>
        (error as RetryEventException)?.Recorded ?? (error as PoisonEventException)?.Recorded;
}

/// <summary>Why an activity continues after a failure.</summary>
internal enum Resumption
{
    /// <summary>Its delay is over.</summary>
    Due,

    /// <summary>An operator has asked for a retry.</summary>
    Retried,

    /// <summary>An operator has had its event skipped.</summary>
    Skipped,
}
