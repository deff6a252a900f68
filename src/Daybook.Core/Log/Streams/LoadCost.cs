namespace Daybook.Core.Log;

/// <summary>
/// What it costs to load the events of a stream since its last snapshot, and whether a snapshot would pay for itself. A load measures it.
/// An owner estimates it as it writes: records that are close together in the journal are read together, so each counts as part of a read.
/// </summary>
internal readonly record struct LoadCost
{
    /// <summary>A record takes a whole read if it is this many entries, or KiB, after the one before.</summary>
    private const int PartsPerRead = 32;

    private const int HighReads = 8;
    private const int HighEventBytes = 128 * 1024;

    /// <summary>Snapshots may take this many bytes for each read that they save, plus a quarter of the bytes of the events.</summary>
    private const int BytesPerRead = 512;

    private const int MostParts = 1 << 20;
    private const int MostEventBytes = 1 << 30;

    /// <summary>Whether to try a snapshot. It is kept if it has at most <see cref="Worth"/> bytes.</summary>
    public bool IsHigh => (Parts >= HighReads * PartsPerRead || EventBytes >= HighEventBytes) && Worth >= Needed;

    /// <summary>The size of the largest snapshot that pays for itself.</summary>
    public int Worth => (Parts * (BytesPerRead / PartsPerRead)) + (EventBytes / 4);

    /// <summary>The least <see cref="Worth"/> for the next attempt, such as the size of the last snapshot.</summary>
    public int Needed { get; init; }

    private int Parts { get; init; }

    private int EventBytes { get; init; }

    /// <summary>Of the stream's last record. Only differences matter, so they may wrap around.</summary>
    private (uint Entry, uint Byte) Position { get; init; }

    /// <summary>The cost that a load has measured.</summary>
    public static LoadCost Of(int reads, long eventBytes) =>
        new() { Parts = (int)Math.Min((long)reads * PartsPerRead, MostParts), EventBytes = (int)Math.Min(eventBytes, MostEventBytes) };

    /// <summary>The cost after one more record.</summary>
    /// <param name="entry">Counts the owner's entries.</param>
    /// <param name="entryStart">Counts the bytes before that entry.</param>
    /// <param name="eventBytes">The size of the stream's events in the record.</param>
    public LoadCost After(long entry, long entryStart, int eventBytes)
    {
        var distance = Math.Max((uint)entry - Position.Entry, ((uint)entryStart - Position.Byte) / 1024);
        return this with
        {
            Parts = Math.Min(Parts + (int)Math.Min(distance, PartsPerRead), MostParts),
            EventBytes = (int)Math.Min((long)EventBytes + eventBytes, MostEventBytes),
            Position = ((uint)entry, (uint)entryStart),
        };
    }

    /// <summary>The estimate, raised to what a load has measured.</summary>
    public LoadCost AtLeast(LoadCost measured) =>
        this with { Parts = Math.Max(Parts, measured.Parts), EventBytes = Math.Max(EventBytes, measured.EventBytes) };

    /// <summary>The cost after a snapshot.</summary>
    public LoadCost AfterSnapshot(int bytes) => new() { Needed = bytes, Position = Position };
}
