namespace Daybook.Core.Partition;

/// <summary>
/// Spaces the snapshots of large states, so that they take space in proportion to the events even if the state grows with each one. It
/// needs only the state's size and the version of the last snapshot, so the spacing holds across restarts.
/// </summary>
internal static class SnapshotSpacing
{
    /// <summary>A state that is stored with its head gets no snapshot for fewer events, however scattered they are.</summary>
    public const int InlineEvents = 12;

    /// <summary>States up to this size follow <c>SnapshotEvery</c> alone.</summary>
    private const int SmallBytes = 16 * 1024;

    private const int BytesPerEvent = 128;

    /// <summary>The earliest version for the next snapshot: when the events since have paid for its bytes, or the stream has grown by
    /// half. The second case is for states that grow faster than their events pay.</summary>
    /// <param name="last">The version of the last snapshot; 0 for none.</param>
    /// <param name="bytes">The size of the snapshot.</param>
    public static long Next(long last, int bytes) => bytes <= SmallBytes ? last : last + Math.Min(bytes / BytesPerEvent, last / 2);
}
