using Daybook.Embedded.Store.Format;
using Daybook.Embedded.Store.Log;
using Daybook.Embedded.Store.Reading;
using Daybook.Files;

namespace Daybook.Embedded.Store.Space;

/// <summary>Writes a sealed segment anew without the entries of deleted ledgers,
/// and puts the new file in the place of the old one.</summary>
internal sealed class SegmentCompactor(SegmentFiles files, Segment segment)
{
    private readonly GroupBuffer _buffer = new();
    private readonly BlockBuffer _read = new();
    private readonly List<(LedgerId Ledger, LedgerExtent Extent)> _written = [];
    private long _position;

    private string Temporary => segment.Path + SmallFiles.TemporaryEnding;

    /// <summary>Writes what is live and makes it durable under the old name. After any failure, all live entries can still be read, and
    /// the segment in the table still counts as having dead ones.</summary>
    /// <param name="live">What to keep.</param>
    /// <param name="install">Points readers to the new segment, as soon as its file has the name.</param>
    /// <exception cref="IOException">The disk is full, or fails.</exception>
    /// <exception cref="DaybookException">An entry does not verify.</exception>
    public void Run(IEnumerable<(LedgerState Ledger, LedgerExtent Extent)> live, Action<SealedSegment> install)
    {
        Write(live);
        var written = SealedSegment.Open(files, segment.Number, SmallFiles.TemporaryEnding);
        var total = written.Segment.TotalBytes;
        written.Segment.TotalBytes = segment.TotalBytes; // until the name is durable, a crash can bring the dead entries back
        written.Segment.WhileClosed(() => segment.WhileClosed(() =>
        {
            Rename();
            install(written);
        }));
        files.FileSystem.SyncDirectory(files.Path);
        written.Segment.TotalBytes = total;
    }

    private void Write(IEnumerable<(LedgerState Ledger, LedgerExtent Extent)> live)
    {
        using var file = files.FileSystem.OpenWithRetry(Temporary, create: true);
        _buffer.AddSegmentHeader(segment.Identity);
        foreach (var (ledger, extent) in live)
            Copy(file, ledger, extent);
        WriteFooter(file);
        file.Sync();
    }

    private void Copy(IFile file, LedgerState ledger, LedgerExtent extent)
    {
        var copy = new LedgerExtent(segment, extent.First);
        for (var next = extent.First; next < extent.First + extent.Count;)
        {
            foreach (var entry in EntryReader.ReadExtent(ledger.Id, extent, next, extent.First + extent.Count - 1, _read))
            {
                copy.Add(new EntryPosition((uint)(_position + _buffer.Length), entry.Data.Length));
                var header = new RecordHeader(
                    RecordKind.Entry, ledger.Id.Value, entry.Id.Value, entry.Data.Length, Crc32C.Compute(entry.Data.Span), 0);
                _buffer.AddRecord(header, entry.Data, segment.Identity, _position + _buffer.Length);
                next++;
            }
            Flush(file);
            _read.Clear();
        }
        _written.Add((ledger.Id, copy));
    }

    private void WriteFooter(IFile file)
    {
        var offset = _position + _buffer.Length;
        var footer = FooterBuilder.Build(_written, offset);
        _buffer.AddRecord(
            new RecordHeader(RecordKind.Footer, 0, -1, footer.Length, Crc32C.Compute(footer), 0), footer, segment.Identity, offset);
        Flush(file);
    }

    private void Flush(IFile file)
    {
        file.Write(_position, _buffer.Buffers);
        _position += _buffer.Length;
        _buffer.Clear();
    }

    /// <summary>On a network file system, a rename can take effect and still report an error.</summary>
    private void Rename()
    {
        files.EnsureOwned();
        try
        {
            files.FileSystem.RenameWithRetry(Temporary, segment.Path);
        }
        catch (IOException)
        {
            if (files.FileSystem.Exists(Temporary))
                throw;
            using var named = files.FileSystem.OpenReadWithRetry(segment.Path);
            if (named.Length != _position)
                throw;
        }
    }
}
