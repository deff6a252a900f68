using System.Globalization;

namespace Daybook;

/// <summary>Specifies how long the events of an aggregate type are kept before they are deleted.</summary>
public sealed record Retention
{
    private Retention()
    {
    }

    /// <summary>Keeps events forever. This is the default for aggregate types that have no retention policy.</summary>
    public static Retention Forever { get; } = new();

    /// <summary>How long each event is kept after it was recorded, or null if this policy does not delete events by age.</summary>
    public TimeSpan? Age { get; private init; }

    /// <summary>
    /// The number of most recent events that each aggregate keeps, or null if this policy does not delete events by count.
    /// </summary>
    public int? Events { get; private init; }

    /// <summary>Keeps each event for a period after it was recorded.</summary>
    /// <param name="age">The period, which must be positive.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the period is zero or negative.</exception>
    public static Retention For(TimeSpan age) => age > TimeSpan.Zero
        ? new() { Age = age }
        : throw new DaybookException(ErrorCode.InvalidArgument,
            $"Events cannot be kept for {age}; give {nameof(Retention)}.{nameof(For)} a time of more than zero.");

    /// <summary>Keeps the latest events of each aggregate.</summary>
    /// <param name="events">The number of events to keep, at least 1.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the number is less than 1.</exception>
    public static Retention Last(int events) => events > 0
        ? new() { Events = events }
        : throw new DaybookException(ErrorCode.InvalidArgument,
            $"The last {events} events cannot be kept; give {nameof(Retention)}.{nameof(Last)} at least 1.");

    /// <inheritdoc/>
    public override string ToString() => this switch
    {
        { Age: { } age } => string.Create(CultureInfo.InvariantCulture, $"for {age}"),
        { Events: { } events } => string.Create(CultureInfo.InvariantCulture, $"the last {events}"),
        _ => "for ever",
    };
}
