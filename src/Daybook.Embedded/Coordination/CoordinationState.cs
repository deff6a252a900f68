using System.Collections.Immutable;
using Daybook.Coordination;

namespace Daybook.Embedded.Coordination;

/// <summary>Everything a <see cref="LocalCoordinator"/> remembers. Immutable; each change gives the next state,
/// and a refused one throws.</summary>
/// <param name="LastVersion">The highest version given to any record; versions are never used again.</param>
/// <param name="Records">By key, in ordinal order.</param>
/// <param name="Epochs">The last epoch of each lease, by name, in ordinal order.</param>
internal sealed record CoordinationState(
    long LastVersion, ImmutableSortedDictionary<string, CoordinationRecord> Records, ImmutableSortedDictionary<string, long> Epochs)
{
    public static CoordinationState Empty { get; } = new(
        0,
        ImmutableSortedDictionary.Create<string, CoordinationRecord>(StringComparer.Ordinal),
        ImmutableSortedDictionary.Create<string, long>(StringComparer.Ordinal));

    /// <summary>About how many bytes its records take in a file.</summary>
    public long Size { get; private init; }

    /// <param name="key">The record.</param>
    /// <param name="value">Its new value; kept as it is.</param>
    /// <param name="expectedVersion">Null to create it.</param>
    public CoordinationState Write(string key, byte[] value, long? expectedVersion)
    {
        var found = Records.GetValueOrDefault(key)?.Version;
        return found == expectedVersion
            ? With(key, new CoordinationRecord(key, value, LastVersion + 1)) with { LastVersion = LastVersion + 1 }
            : throw CoordinationErrors.VersionMismatch(key, expectedVersion, found);
    }

    public CoordinationState Delete(string key, long expectedVersion)
    {
        var found = Records.GetValueOrDefault(key)?.Version;
        return found is null || found == expectedVersion
            ? With(key, null)
            : throw CoordinationErrors.VersionMismatch(key, expectedVersion, found);
    }

    public CoordinationState RaiseEpoch(string lease) => this with { Epochs = Epochs.SetItem(lease, Epochs.GetValueOrDefault(lease) + 1) };

    /// <summary>Sets a record without any check, or removes it if it is null.</summary>
    public CoordinationState With(string key, CoordinationRecord? record) => this with
    {
        Records = record is null ? Records.Remove(key) : Records.SetItem(key, record),
        Size = Size - SizeOf(Records.GetValueOrDefault(key)) + SizeOf(record),
    };

    private static long SizeOf(CoordinationRecord? record) => record is null ? 0 : record.Key.Length + record.Value.Length + 13;
}
