using Daybook.Embedded.Store.Format;
using Daybook.Files;

namespace Daybook.Embedded.Store;

/// <summary>The newest segment as found on opening, replayed from its first record to its last valid one.</summary>
internal sealed class LastSegment
{
    private readonly SegmentContent _content;
    private readonly long _provenTo;

    private LastSegment(long number, IFile file, SegmentContent content, SegmentScan scan, LedgerCatalogue catalogue, string path)
    {
        (Number, File, Catalogue, _content) = (number, file, catalogue, content);
        while (scan.TryRead(out var record))
        {
            _provenTo = Math.Max(_provenTo, record.Header.DurableTo);
            content.Release(Math.Min(_provenTo, record.Offset)); // MakeDurable writes the rest again
            if (record.Header.Kind == RecordKind.Footer)
            {
                IsSealed = scan.Offset == content.Length;
                End = record.Offset;
                return;
            }
            Apply(record, scan.Payload(record), path);
        }
        End = scan.Offset;
        if (scan.IsDamaged())
            throw StoreErrors.Damaged(path, End, "a record that was already flushed to disk failed its integrity check");
    }

    public long Number { get; }

    public IFile File { get; }

    /// <summary>Every ledger as of <see cref="End"/>.</summary>
    public LedgerCatalogue Catalogue { get; }

    public List<(long Ledger, long Entry, EntryPosition Position)> Entries { get; } = [];

    /// <summary>Whether it ends in its footer.</summary>
    public bool IsSealed { get; }

    /// <summary>Where the valid records end; before the footer of a sealed segment.</summary>
    public long End { get; }

    /// <summary>Whether something but zeros follows <see cref="End"/>.</summary>
    public bool HasTail => _content.Used > End;

    /// <summary>Null for a file whose beginning does not verify, which may be one that was never used;
    /// see <see cref="ExpectUnused"/>.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/> when something that was durable does not verify.</exception>
    public static LastSegment? TryOpen(SegmentFiles files, long number)
    {
        var path = files.PathOf(number);
        var file = files.FileSystem.OpenWithRetry(path, create: false);
        try
        {
            if (new SegmentContent(file) is { Used: > 0 } content)
            {
                var scan = new SegmentScan(content, files.IdentityOf(number));
                if (TryReadCatalogue(scan, content, files.IdentityOf(number)) is { } catalogue)
                    return new LastSegment(number, file, content, scan, catalogue, path);
                if (new SegmentScan(content, files.IdentityOf(number)).IsDamaged())
                    throw StoreErrors.Damaged(
                        path, 0, "the start of the segment was already flushed to disk but failed its integrity check");
            }
            file.Dispose();
            return null;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Makes sure that a file was never used: it holds zeros, and of its beginning at most what was about to be written there. A crash
    /// leaves no more, for the beginning is flushed before anything follows it.
    /// </summary>
    /// <param name="files">The segments.</param>
    /// <param name="number">Which.</param>
    /// <param name="beginning">Its first bytes, had they been written; none where nothing can have been.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: it holds something else, which must not be lost.</exception>
    public static void ExpectUnused(SegmentFiles files, long number, ReadOnlySpan<byte> beginning)
    {
        using var file = files.FileSystem.OpenReadWithRetry(files.PathOf(number));
        var content = new SegmentContent(file);
        for (var at = 0; at < content.Used; at++)
        {
            var found = content.At(at, 1).Span[0];
            if (found != 0 && (at >= beginning.Length || found != beginning[at]))
                throw StoreErrors.Damaged(
                    files.PathOf(number), at,
                    "the file has data but not this segment's header; it was damaged, or replaced with another file");
        }
    }

    /// <summary>Whether a file holds nothing beyond the header and an empty catalogue.</summary>
    public static bool IsUnused(SegmentFiles files, long number)
    {
        using var file = files.FileSystem.OpenReadWithRetry(files.PathOf(number));
        return new SegmentContent(file).Used <= SegmentHeader.Size + RecordHeader.SizeOf(new LedgerCatalogue().ToBytes().Length);
    }

    /// <summary>Removes what follows the valid records, so that it can never come back behind newer ones, and makes them durable.</summary>
    public void DropTail(long segmentBytes)
    {
        if (HasTail)
        {
            File.SetLength(End);
            File.Sync();
        }
        File.Allocate(segmentBytes);
        MakeDurable();
    }

    /// <summary>
    /// Writes again and flushes what no later record proves to be durable. It may be in the system's memory only: of a process that was
    /// killed before its flush, or of one whose flush failed, after which the system takes unwritten pages for written.
    /// </summary>
    public void MakeDurable()
    {
        var end = IsSealed ? _content.Length : (int)End;
        File.Write(_provenTo, [_content.At(_provenTo, end - (int)_provenTo)]);
        File.Sync();
    }

    private static LedgerCatalogue? TryReadCatalogue(SegmentScan scan, SegmentContent content, in SegmentIdentity identity) =>
        SegmentHeader.Matches(content.At(0, SegmentHeader.Size).Span, identity) && scan.TryRead(out var first)
        && first.Header.Kind == RecordKind.Catalogue
            ? LedgerCatalogue.TryRead(scan.Payload(first))
            : null;

    private void Apply(ScannedRecord record, ReadOnlySpan<byte> payload, string path)
    {
        var header = record.Header;
        var metadata = header.Kind == RecordKind.Created ? payload.ToArray() : default;
        if (Catalogue.Apply(header.Kind, header.Ledger, header.Entry, metadata) is { } impossible)
            throw StoreErrors.Damaged(path, record.Offset, $"the log contains {impossible}");
        if (header.Kind == RecordKind.Entry)
            Entries.Add((header.Ledger, header.Entry, new EntryPosition((uint)record.Offset, header.PayloadLength)));
    }
}
