namespace Daybook.Embedded.Store.Format;

/// <summary>A record and where it stands in its segment.</summary>
internal readonly record struct ScannedRecord(RecordHeader Header, long Offset)
{
    public long PayloadOffset => Offset + RecordHeader.Size;
}

/// <summary>
/// Walks over the records of a segment's bytes and distinguishes a torn tail from damage.
/// </summary>
/// <remarks>
/// The records of one group write reach the device in any order, so after a crash valid ones may follow a hole. What lies below the highest
/// <see cref="RecordHeader.DurableTo"/> found anywhere was flushed, though: a bad record there is damage; above it the tail is dropped.
/// </remarks>
internal sealed class SegmentScan(SegmentContent content, SegmentIdentity segment)
{
    private const int SearchedAtOnce = 4096;

    /// <summary>Where the next record begins, or the bad one once <see cref="TryRead"/> has returned false.</summary>
    public long Offset { get; private set; } = SegmentHeader.Size;

    /// <summary>False at the end of the valid records.</summary>
    public bool TryRead(out ScannedRecord record)
    {
        record = default;
        if (!TryReadHeader(Offset, out var header) || Offset + header.RecordSize > content.Length)
            return false;
        record = new ScannedRecord(header, Offset);
        if (Crc32C.Compute(Payload(record)) != header.PayloadCrc)
            return false;
        Offset += header.RecordSize;
        return true;
    }

    public ReadOnlySpan<byte> Payload(ScannedRecord record) => content.At(record.PayloadOffset, record.Header.PayloadLength).Span;

    /// <summary>Whether a record further on proves that the bad one at <see cref="Offset"/> was once durable.</summary>
    public bool IsDamaged()
    {
        for (var at = NextUsed(Offset + 8); at + RecordHeader.Size <= content.Length; at = NextUsed(at + 8))
            if (TryReadHeader(at, out var header) && header.DurableTo > Offset)
                return true;
        return false;
    }

    /// <summary>The next place of a record at or after an offset that is not all zeros.</summary>
    private long NextUsed(long offset)
    {
        for (; offset < content.Used; offset += SearchedAtOnce)
        {
            if (content.At(offset, SearchedAtOnce).Span.IndexOfAnyExcept((byte)0) is var used and >= 0)
                return (offset + used) & ~7L;
        }
        return content.Length;
    }

    private bool TryReadHeader(long offset, out RecordHeader header)
    {
        header = default;
        return offset + RecordHeader.Size <= content.Length
            && RecordHeader.TryRead(content.At(offset, RecordHeader.Size).Span, segment, offset, out header);
    }
}
