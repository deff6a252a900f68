using System.Collections.Frozen;
using System.Text;

namespace Daybook.Core.Model;

/// <summary>
/// The events that the engine records for itself. They have versions and positions like all events, but a reader gets one only if it asks
/// for it by name: by its type, or by a stream that belongs to the engine. Every user-facing reader follows this rule.
/// </summary>
/// <remarks>The types are listed, because an application may use the prefix <c>daybook.</c> too. <c>DataSubjectForgotten</c> is not among
/// them: it is addressed to the application's readers.</remarks>
internal static class EngineEvents
{
    public const string Scheduled = "daybook.command-scheduled.v1";
    public const string Cancelled = "daybook.command-cancelled.v1";
    public const string Ended = "daybook.timers-ended.v1";
    public const string Adopted = "daybook.timer-adopted.v1";
    public const string Lost = "daybook.timers-lost.v1";
    public const string TimerRedacted = "daybook.timer-redacted.v1";
    public const string Redacted = "daybook.event-redacted.v1";
    public const string Deleted = "daybook.event-deleted.v1";

    /// <summary>It is never stored. Selectors are shown such an event, to see how they treat one that they do not know.</summary>
    public const string Unknown = "daybook.unknown-event.v1";

    /// <summary>The stored name of <c>DataSubjectForgotten</c>.</summary>
    public const string Forgotten = "daybook.data-subject-forgotten.v1";

    /// <summary>The category of the streams in which partitions record what belongs to no aggregate.</summary>
    public const string PartitionCategory = "daybook.timers";

    private static readonly FrozenSet<string> s_types = FrozenSet.Create(StringComparer.Ordinal,
        Scheduled, Cancelled, Ended, Adopted, Lost, TimerRedacted, Redacted, Deleted, OperatorAction.Type, "daybook.value-taken.v1",
        "daybook.value-freed.v1", Unknown);

    /// <summary>The stored names of the events that set, change, cancel and end timers.</summary>
    public static IReadOnlySet<string> OfTimers { get; } =
        FrozenSet.Create(StringComparer.Ordinal, Scheduled, Cancelled, Ended, Adopted, Lost, TimerRedacted);

    /// <summary>Whether a stored name is that of an engine event.</summary>
    public static bool Has(string type) => type.StartsWith("daybook.", StringComparison.Ordinal) && s_types.Contains(type);

    /// <summary>Whether the engine has addressed an event to the application: a redaction, an erasure or a tenant's deletion.</summary>
    public static bool IsNotice(RecordedEvent recorded) =>
        IsPartitionStream(recorded.Stream) && (recorded.Type == Redacted || !Has(recorded.Type));

    /// <summary>Whether an event is a copy of an erasure's notice that a consumer in the book's order leaves out. Such a consumer gets the
    /// copy of the last partition, which is written after all others.</summary>
    public static bool IsEarlyErasure(RecordedEvent recorded, int partitions) =>
        recorded.Position.Partition.Value < partitions - 1 && recorded.Type == Forgotten && IsPartitionStream(recorded.Stream);

    /// <summary>Whether a stored name in UTF-8 is that of a notice whose metadata names the tenant that has caused it.</summary>
    public static bool IsScopedNotice(ReadOnlySpan<byte> type) => Ascii.Equals(type, Forgotten);

    /// <summary>Whether a reader that names the event's stream, or the category of that stream, gets the event.</summary>
    public static bool IsShownInStream(RecordedEvent recorded) => !Has(recorded.Type)
        || IsPartitionStream(recorded.Stream) || recorded.Stream == OperatorAction.Stream;

    /// <summary>Whether a stream is one in which a partition records what belongs to no aggregate.</summary>
    public static bool IsPartitionStream(StreamId stream) => stream.Value.StartsWith("daybook.timers/", StringComparison.Ordinal);

    /// <summary>The same for a name in UTF-8.</summary>
    public static bool IsPartitionStream(ReadOnlySpan<byte> stream) => stream.StartsWith("daybook.timers/"u8);
}
