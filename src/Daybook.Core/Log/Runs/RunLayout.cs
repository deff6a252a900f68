namespace Daybook.Core.Log;

/// <summary>One item of a run. Several may have the same hash.</summary>
/// <param name="Hash">The hash of its key, by which a run is sorted.</param>
/// <param name="Offset">The journal record that it stands for.</param>
/// <param name="IsPermanent">Whether it stays when the run expires.</param>
/// <param name="Value">What is kept in place of that record; empty if the record must be read.</param>
internal readonly record struct RunItem(ulong Hash, JournalOffset Offset, bool IsPermanent, ReadOnlyMemory<byte> Value);

/// <summary>
/// A run is a closed ledger with items sorted by hash. The hashes are uniform, so the entry that holds one is computed, and a lookup needs
/// no table in memory. A Bloom filter follows the items. Runs do not know what their keys are. Layout in docs/internals/journal-format.md.
/// </summary>
/// <param name="Ledger">The ledger.</param>
/// <param name="Count">The number of items.</param>
/// <param name="Permanent">How many of them are permanent.</param>
/// <param name="Bytes">The size of all items.</param>
/// <param name="Buckets">Into how many equal ranges the hashes are divided. A range begins in the entry of its number, or later.</param>
/// <param name="Entries">The number of entries with items. It exceeds the number of buckets if the last one overflows.</param>
/// <param name="Filter">The size of the filter in bytes; 0 if there is none.</param>
internal sealed record RunLayout(LedgerId Ledger, long Count, long Permanent, long Bytes, int Buckets, int Entries, int Filter)
{
    /// <summary>The approximate size of an item without a value.</summary>
    public const int ItemBytes = 12;

    /// <summary>Which of a number of equal ranges a hash is in.</summary>
    public static int RangeOf(ulong hash, int ranges) => (int)(((hash >> 32) * (ulong)ranges) >> 32);
}
