using Daybook.Embedded.Store.Format;
using Daybook.Files;

namespace Daybook.Embedded.Store;

/// <summary>A sealed segment as found on opening: what its footer lists.</summary>
internal sealed record SealedSegment(Segment Segment, IReadOnlyList<FooterExtent> Extents, long PayloadOffset)
{
    /// <param name="files">The segment files.</param>
    /// <param name="number">The segment.</param>
    /// <param name="ending">What follows the name of a file that is still to be renamed.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/> when header or footer are damaged.</exception>
    public static SealedSegment Open(SegmentFiles files, long number, string ending = "")
    {
        var path = files.PathOf(number);
        var file = files.FileSystem.OpenReadWithRetry(path + ending);
        try
        {
            return Read(new Segment(files.IdentityOf(number), path, file, files.FileSystem));
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    private static SealedSegment Read(Segment segment)
    {
        Span<byte> header = stackalloc byte[SegmentHeader.Size];
        if (segment.File.Read(0, header) < header.Length || !SegmentHeader.Matches(header, segment.Identity))
            throw StoreErrors.Damaged(segment.Path, 0, "the segment header failed its integrity check");
        var length = segment.File.Length;
        Span<byte> trailer = stackalloc byte[SegmentFooter.TrailerSize];
        if (length < SegmentHeader.Size + RecordHeader.Size + trailer.Length
            || segment.File.Read(length - trailer.Length, trailer) < trailer.Length
            || SegmentFooter.FindFooter(trailer) is not { } offset
            || offset < SegmentHeader.Size || offset > length - RecordHeader.Size)
            throw StoreErrors.Damaged(segment.Path, length, "a sealed segment does not end in a trailer");
        segment.TotalBytes = offset - SegmentHeader.Size;
        return new SealedSegment(segment, ReadFooter(segment, offset, length), offset + RecordHeader.Size);
    }

    private static IReadOnlyList<FooterExtent> ReadFooter(Segment segment, long offset, long length)
    {
        var record = new byte[length - offset];
        var read = segment.File.Read(offset, record);
        var payload = record.AsSpan(RecordHeader.Size);
        if (read == record.Length
            && RecordHeader.TryRead(record, segment.Identity, offset, out var header)
            && header.Kind == RecordKind.Footer
            && header.PayloadLength == payload.Length
            && header.PayloadCrc == Crc32C.Compute(payload)
            && SegmentFooter.TryRead(payload) is { } extents)
            return extents;
        throw StoreErrors.Damaged(segment.Path, offset, "the footer failed its integrity check");
    }
}
