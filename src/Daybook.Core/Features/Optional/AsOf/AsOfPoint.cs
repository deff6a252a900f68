using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Features;

/// <summary>The moment of a read as of a time, in UTC ticks. The rule is in docs/build/as-of.md.</summary>
/// <param name="Time">A stream ends before its first event that is dated later.</param>
/// <param name="Horizon">A time beyond this one comes from a wrong clock, and counts as that of the next event.</param>
internal readonly record struct AsOfPoint(long Time, long Horizon)
{
    /// <summary>The read starts at the last milestone up to this time.</summary>
    public long Start { get; init; } = Time;

    /// <summary>The version to end at, if a transaction with another stream has moved the end back. No read starts after it.</summary>
    public long? Version { get; init; }

    public static AsOfPoint At(DateTimeOffset time, DateTimeOffset now) =>
        new(Microseconds.EndOf(time).UtcTicks, Math.Max(time.UtcTicks, now.UtcTicks) + JournalClock.Tolerance.Ticks);

    public static AsOfPoint Read(ref RecordDecoder decoder) => new(decoder.ReadVarint(), decoder.ReadVarint())
    {
        Start = decoder.ReadVarint(), Version = decoder.ReadVarint() is var next and > 0 ? next - 1 : null,
    };

    public void Write(RecordEncoder encoder)
    {
        encoder.WriteVarint(Time);
        encoder.WriteVarint(Horizon);
        encoder.WriteVarint(Start);
        encoder.WriteVarint(Version + 1 ?? 0);
    }
}

/// <summary>An aggregate as of a time.</summary>
/// <param name="Version">How many events it had.</param>
/// <param name="State">Their fold; null if there is none.</param>
/// <param name="Present">How many events it has now.</param>
internal readonly record struct PastState(long Version, object? State, long Present);

/// <summary>What one command has written to a stream.</summary>
/// <param name="FirstVersion">The version of its first event there.</param>
/// <param name="Command">The command.</param>
/// <param name="Time">Its time in UTC ticks.</param>
/// <param name="Slack">By how many ticks the time of its events in other streams may differ.</param>
internal readonly record struct DatedRecord(long FirstVersion, CommandId Command, long Time, long Slack);
