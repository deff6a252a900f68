using System.Runtime.CompilerServices;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Kind <see cref="RecordKind.RecoveryStreams"/>: what an owner knows of streams, to the end of the record;
/// read one after the other.</summary>
internal ref struct RecoveryStreamsRecord
{
    private RecordDecoder _decoder;

    private RecoveryStreamsRecord(ReadOnlySpan<byte> body) => _decoder = new RecordDecoder(body);

    /// <summary>The stream's name in UTF-8.</summary>
    public ReadOnlySpan<byte> Name { get; private set; }

    /// <summary>What is known of it.</summary>
    public StreamPlaces Places { get; private set; }

    /// <summary>Writes one more stream.</summary>
    public static void Write(RecordEncoder encoder, string name, in StreamPlaces places)
    {
        encoder.WriteText(name);
        encoder.WriteVarint(places.Version);
        encoder.WriteLocation(places.Last);
        encoder.WriteVarint(places.SnapshotVersion);
        encoder.WriteLocation(places.Snapshot);
    }

    public static RecoveryStreamsRecord Read(ReadOnlySpan<byte> body) => new(body);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public bool MoveNext()
    {
        if (_decoder.AtEnd)
            return false;
        Name = _decoder.ReadBytes();
        Places = new StreamPlaces(_decoder.ReadVarint(), _decoder.ReadLocation(), _decoder.ReadVarint(), _decoder.ReadLocation());
        return true;
    }
}

/// <summary>How far a stream is, and where in the journal to find it.</summary>
/// <param name="Version">How many events it has.</param>
/// <param name="Last">The record that holds the last one.</param>
/// <param name="SnapshotVersion">The version that its newest snapshot folds; 0 when there is none.</param>
/// <param name="Snapshot">That snapshot's record.</param>
internal readonly record struct StreamPlaces(long Version, Location Last, long SnapshotVersion, Location Snapshot);
