using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>A small state that is stored with its stream's head. It is a cache: the events or a snapshot give the same.</summary>
/// <param name="Version">The number of events in it.</param>
/// <param name="Fingerprint">Its shape, and the fold that made it.</param>
/// <param name="Bytes">Its stored form.</param>
internal readonly record struct InlineState(long Version, long Fingerprint, ReadOnlyMemory<byte> Bytes)
{
    public const int MostBytes = 512;
}

/// <summary>What one run knows of a stream. The default value says nothing. Layout in docs/internals/journal-format.md.</summary>
/// <param name="Version">How many events it has.</param>
/// <param name="Last">The record of the last.</param>
/// <param name="Time">The time of that event in UTC ticks; 0 if only the record has it.</param>
/// <param name="SnapshotVersion">The version that its newest snapshot folds.</param>
/// <param name="Snapshot">That snapshot.</param>
internal readonly record struct StoredHead(long Version, Location Last, long Time, long SnapshotVersion, Location Snapshot)
{
    private const byte Complete = 1, HasTime = 2, HasSnapshot = 4, HasState = 8, HasTimes = 16;

    private readonly StreamTimes _times;

    /// <summary>False for a head that only a replay has seen: older runs have the rest.</summary>
    public bool IsComplete { get; init; }

    public InlineState? State { get; init; }

    /// <summary>Bounds for the times of its events. They are stored only if they do not follow from <see cref="Time"/>.</summary>
    public StreamTimes Times
    {
        get => _times == default ? Implied : _times;
        init => _times = value == Implied ? default : value;
    }

    private StreamTimes Implied => default(StreamTimes).With(Time, Version);

    public StreamView View => new(Version, Last, Snapshot, SnapshotVersion, null);

    /// <summary>Completes it with what an older run has.</summary>
    public StoredHead Over(in StoredHead older)
    {
        if (IsComplete)
            return this;
        var last = Version >= older.Version ? this : older;
        var snapshot = !Snapshot.IsNone && SnapshotVersion >= older.SnapshotVersion ? this : older;
        return new(last.Version, last.Last, last.Time, snapshot.SnapshotVersion, snapshot.Snapshot)
        {
            IsComplete = older.IsComplete, State = State ?? older.State,
            Times = Version > older.Version ? Times.After(older.Times) : older.Times,
        };
    }

    public static StoredHead Read(ReadOnlyMemory<byte> value)
    {
        var decoder = new RecordDecoder(value.Span);
        var (flags, version, last) = (decoder.ReadByte(), decoder.ReadVarint(), decoder.ReadLocation());
        var time = (flags & HasTime) != 0 ? decoder.ReadInt64() : 0;
        var (folded, snapshot) = (flags & HasSnapshot) != 0 ? (decoder.ReadVarint(), decoder.ReadLocation()) : default;
        return new(version, last, time, folded, snapshot)
        {
            IsComplete = (flags & Complete) != 0,
            Times = (flags & HasTimes) != 0 ? StreamTimes.Read(ref decoder) : default,
            State = (flags & HasState) != 0 ? new(version - decoder.ReadVarint(), decoder.ReadInt64(), value[decoder.Position..]) : null,
        };
    }

    public void Write(RecordEncoder encoder)
    {
        var times = IsComplete && Times.Undated == 0 ? Times with { Earliest = Times.Latest } : Times;
        encoder.WriteByte((byte)((IsComplete ? Complete : 0) | (Time != 0 ? HasTime : 0) | (Snapshot.IsNone ? 0 : HasSnapshot)
            | (State is null ? 0 : HasState) | (times == Implied ? 0 : HasTimes)));
        encoder.WriteVarint(Version);
        encoder.WriteLocation(Last);
        if (Time != 0)
            encoder.WriteInt64(Time);
        if (!Snapshot.IsNone)
        {
            encoder.WriteVarint(SnapshotVersion);
            encoder.WriteLocation(Snapshot);
        }
        if (times != Implied)
            times.Write(encoder);
        if (State is not { } state)
            return;
        encoder.WriteVarint(Version - state.Version);
        encoder.WriteInt64(state.Fingerprint);
        encoder.WriteRaw(state.Bytes.Span);
    }
}
