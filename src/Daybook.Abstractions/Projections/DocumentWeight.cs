namespace Daybook.Projections;

/// <summary>Predicts from a projection's last write how much heap its documents take for each event. Safe for many threads.</summary>
internal sealed class DocumentWeight
{
    /// <summary>A document is in memory as it was loaded, as objects with text of twice the size, and as it is written.</summary>
    private const int Copies = 4;

    /// <summary>No write is small enough to avoid its largest document, so that one counts with no more than this.</summary>
    private const long LargeDocument = 32 << 10;

    /// <summary>So little does not justify another transaction.</summary>
    private const long Negligible = 2 << 10;

    private long _bytesPerEvent = Copies * LargeDocument;

    /// <summary>It assumes large documents until the first write, and is 0 for small ones.</summary>
    public long BytesPerEvent => Volatile.Read(ref _bytesPerEvent);

    /// <summary>Records a write.</summary>
    /// <param name="events">How many events were applied.</param>
    /// <param name="sizes">The stored size of each document that they changed.</param>
    public void Note(int events, IEnumerable<int> sizes)
    {
        if (events == 0)
            return;
        var (all, largest) = (0L, 0L);
        foreach (var size in sizes)
            (all, largest) = (all + size, Math.Max(largest, size));
        // A few events that change nothing say little about the next ones.
        var bytes = all == 0 ? BytesPerEvent : Copies * (all - largest + Math.Min(largest, LargeDocument));
        Volatile.Write(ref _bytesPerEvent, bytes / events > Negligible ? bytes / events : 0);
    }
}
