using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Kind <see cref="RecordKind.Snapshot"/>: a stream's state at a version, in the serializer's bytes.</summary>
internal readonly ref struct SnapshotRecord(ReadOnlySpan<byte> stream, long version, long fingerprint, ReadOnlySpan<byte> state)
{
    /// <summary>The stream's name in UTF-8.</summary>
    public ReadOnlySpan<byte> Stream { get; } = stream;

    public long Version { get; } = version;

    /// <summary>The shape of the state that was written, and the fold that made it.</summary>
    public long Fingerprint { get; } = fingerprint;

    public ReadOnlySpan<byte> State { get; } = state;

    /// <summary>Writes everything before the state; the caller writes that, then calls <see cref="End"/>.</summary>
    /// <returns>The place for <see cref="End"/>.</returns>
    public static int Begin(RecordEncoder encoder, string stream, long version, long fingerprint)
    {
        encoder.WriteText(stream);
        encoder.WriteVarint(version);
        encoder.WriteInt64(fingerprint);
        return encoder.BeginLength();
    }

    public static void End(RecordEncoder encoder, int place) => encoder.EndLength(place);

    public static SnapshotRecord Read(ReadOnlySpan<byte> body)
    {
        var decoder = new RecordDecoder(body);
        return new SnapshotRecord(decoder.ReadBytes(), decoder.ReadVarint(), decoder.ReadInt64(), decoder.ReadBlock());
    }
}
