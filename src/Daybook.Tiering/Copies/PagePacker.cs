using System.Buffers.Binary;

namespace Daybook.Tiering.Copies;

/// <summary>Cuts the entries of a ledger into pages, and hands over the pages of one object at a time.</summary>
/// <param name="put">Stores an object, given its number and bytes, which are valid until it is done.</param>
internal sealed class PagePacker(Func<int, ReadOnlyMemory<byte>, ValueTask> put) : IDisposable
{
    private readonly byte[] _object = BufferPool<byte>.Instance.Rent(PageIndex.ObjectBytes);
    private readonly byte[] _length = new byte[PageIndex.LengthBytes];
    private readonly List<uint> _checksums = [];
    private readonly List<(uint First, int Start)> _starts = [];
    private uint _entries;
    private int _objects;
    private int _filled;

    private long Position => ((long)_objects * PageIndex.ObjectBytes) + _filled;

    /// <summary>Continues as if it had packed the first entries itself. Call it before any is added.</summary>
    public void Resume(CopiedStart start)
    {
        (_entries, _objects, _filled) = (start.Entries, start.Page / PageIndex.PagesPerObject, start.Bytes.Length);
        start.Bytes.CopyTo(_object);
        var rows = Enumerable.Range(0, start.Page).Select(start.Index.RowOf).ToList();
        _starts.AddRange(rows.Select(row => (row.First, row.Start)));
        _checksums.AddRange(rows.Take(_objects * PageIndex.PagesPerObject).Select(row => row.Checksum));
    }

    public async ValueTask AddAsync(ReadOnlyMemory<byte> entry)
    {
        var rest = PageIndex.PageBytes - (_filled % PageIndex.PageBytes);
        if (rest < PageIndex.LengthBytes)
            await WriteAsync(new byte[rest]).ConfigureAwait(false);
        Begin((int)(Position / PageIndex.PageBytes), _filled % PageIndex.PageBytes);
        BinaryPrimitives.WriteInt32LittleEndian(_length, entry.Length);
        await WriteAsync(_length).ConfigureAwait(false);
        await WriteAsync(entry).ConfigureAwait(false);
        _entries = checked(_entries + 1);
    }

    /// <summary>Hands over what is left.</summary>
    /// <returns>The index.</returns>
    public async ValueTask<byte[]> EndAsync(LedgerId ledger, ReadOnlyMemory<byte> metadata)
    {
        var bytes = Position;
        if (_filled > 0)
            await PutAsync().ConfigureAwait(false);
        Begin(_checksums.Count, 0); // pages of the last entry in which none begins
        return PageIndex.Encode(ledger, metadata.Span, _entries, bytes,
            [.. _checksums.Select((checksum, page) => (checksum, _starts[page].First, _starts[page].Start))]);
    }

    public void Dispose() => BufferPool<byte>.Instance.Return(_object);

    /// <summary>Notes where the next entry begins, also for the pages before in which none does.</summary>
    private void Begin(int page, int start)
    {
        while (_starts.Count <= page)
            _starts.Add((_entries, _starts.Count == page ? start : PageIndex.PageBytes));
    }

    private async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            var length = Math.Min(bytes.Length, PageIndex.ObjectBytes - _filled);
            bytes[..length].CopyTo(_object.AsMemory(_filled));
            bytes = bytes[length..];
            _filled += length;
            if (_filled == PageIndex.ObjectBytes)
                await PutAsync().ConfigureAwait(false);
        }
    }

    private async ValueTask PutAsync()
    {
        for (var at = 0; at < _filled; at += PageIndex.PageBytes)
            _checksums.Add(Crc32C.Compute(_object.AsSpan(at, Math.Min(PageIndex.PageBytes, _filled - at))));
        await put(_objects, _object.AsMemory(0, _filled)).ConfigureAwait(false);
        _objects++;
        _filled = 0;
    }
}
