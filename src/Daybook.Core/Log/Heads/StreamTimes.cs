using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Bounds for the times of a stream's events, in UTC ticks. The default value stands for no events.</summary>
/// <param name="Earliest">The least time. Only <see cref="After"/> needs it.</param>
/// <param name="Latest">The greatest time.</param>
/// <param name="Lag">The most by which an event is dated before one that precedes it; 0 if the times are in order.</param>
/// <param name="Undated">The bounds omit the events up to this version, because the index has not seen their times.</param>
internal readonly record struct StreamTimes(long Earliest, long Latest, long Lag, long Undated)
{
    public static StreamTimes Of(long time) => new(time, time, 0, 0);

    public static StreamTimes UnknownUpTo(long version) => new(0, 0, 0, version);

    public static StreamTimes Read(ref RecordDecoder decoder) =>
        new(decoder.ReadVarint(), decoder.ReadVarint(), decoder.ReadVarint(), decoder.ReadVarint());

    /// <summary>The bounds after one more record.</summary>
    /// <param name="time">Its time; 0 if that is unknown.</param>
    /// <param name="version">The version of its last event.</param>
    public StreamTimes With(long time, long version) => time == 0 ? UnknownUpTo(version)
        : new(Latest == 0 ? time : Math.Min(Earliest, time), Math.Max(Latest, time), Math.Max(Lag, Latest - time), Undated);

    /// <summary>The bounds of these events together with those before them.</summary>
    public StreamTimes After(in StreamTimes older) => Undated > 0 ? this
        : Latest == 0 ? older
        : older.Latest == 0 ? this with { Undated = older.Undated }
        : new(Math.Min(Earliest, older.Earliest), Math.Max(Latest, older.Latest),
            Math.Max(Math.Max(Lag, older.Lag), older.Latest - Earliest), older.Undated);

    public void Write(RecordEncoder encoder)
    {
        encoder.WriteVarint(Earliest);
        encoder.WriteVarint(Latest);
        encoder.WriteVarint(Lag);
        encoder.WriteVarint(Undated);
    }
}
