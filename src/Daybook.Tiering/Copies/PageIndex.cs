using System.Buffers.Binary;

namespace Daybook.Tiering.Copies;

/// <summary>
/// The index of a copied ledger: for each page its checksum, and the first entry that begins in it or later. Layout in
/// docs/reference/tiers.md. It stays as it was stored, so that it takes as much memory as it has bytes.
/// </summary>
internal readonly struct PageIndex
{
    /// <summary>Entries are cut into pages of one size, so that counting pages bounds a cache in bytes. An array of this size is none of
    /// the large objects, whose collection is slow.</summary>
    public const int PageBytes = 64 * 1024;

    /// <summary>How many pages an object of the under-store has, unless it is the last one.</summary>
    public const int PagesPerObject = 64;

    /// <summary>The length of an object that is full.</summary>
    public const int ObjectBytes = PageBytes * PagesPerObject;

    /// <summary>The length before each entry. It never lies across two pages.</summary>
    public const int LengthBytes = 4;

    private const int HeaderBytes = 40;
    private const int RowBytes = 12;
    private const int Version = 1;
    private readonly byte[] _bytes;
    private readonly int _rows;

    public PageIndex(byte[] bytes)
    {
        _bytes = bytes;
        _rows = HeaderBytes + BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(12));
    }

    private static ReadOnlySpan<byte> Mark => "DAYBOOKP"u8;

    /// <summary>How many pages there are.</summary>
    public int Count => (_bytes.Length - _rows) / RowBytes;

    /// <summary>The length of all pages together.</summary>
    public long Bytes => BinaryPrimitives.ReadInt64LittleEndian(_bytes.AsSpan(32));

    /// <summary>How many objects the pages are in.</summary>
    public int Objects => ObjectsOf(Count);

    /// <summary>How many objects a copy has, beside its index.</summary>
    /// <param name="indexBytes">The length of the index.</param>
    /// <param name="metadataBytes">The length of what the creator of the ledger recorded.</param>
    public static int ObjectsOf(int indexBytes, int metadataBytes) => ObjectsOf((indexBytes - HeaderBytes - metadataBytes) / RowBytes);

    /// <param name="ledger">The ledger.</param>
    /// <param name="metadata">What its creator recorded.</param>
    /// <param name="entries">How many entries it has.</param>
    /// <param name="bytes">The length of all pages together.</param>
    /// <param name="pages">The checksum of each page, the first entry that begins in it or later, and where in the page it begins.</param>
    public static byte[] Encode(
        LedgerId ledger, ReadOnlySpan<byte> metadata, long entries, long bytes, IReadOnlyList<(uint Checksum, uint First, int Start)> pages)
    {
        var index = new byte[HeaderBytes + metadata.Length + (pages.Count * RowBytes)];
        Mark.CopyTo(index);
        BinaryPrimitives.WriteInt32LittleEndian(index.AsSpan(8), Version);
        BinaryPrimitives.WriteInt32LittleEndian(index.AsSpan(12), metadata.Length);
        BinaryPrimitives.WriteInt64LittleEndian(index.AsSpan(16), ledger.Value);
        BinaryPrimitives.WriteInt64LittleEndian(index.AsSpan(24), entries);
        BinaryPrimitives.WriteInt64LittleEndian(index.AsSpan(32), bytes);
        metadata.CopyTo(index.AsSpan(HeaderBytes));
        var row = index.AsSpan(HeaderBytes + metadata.Length);
        foreach (var (checksum, first, start) in pages)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(row, checksum);
            BinaryPrimitives.WriteUInt32LittleEndian(row[4..], first);
            BinaryPrimitives.WriteInt32LittleEndian(row[8..], start);
            row = row[RowBytes..];
        }
        return index;
    }

    /// <summary>Whether these are the bytes of a copy's index, and fit what its record says.</summary>
    public static bool BelongsTo(LedgerCopy copy, ReadOnlySpan<byte> index)
    {
        if (index.Length < HeaderBytes || Crc32C.Compute(index) != copy.IndexChecksum)
            return false;
        var (metadata, bytes) = (BinaryPrimitives.ReadInt32LittleEndian(index[12..]), BinaryPrimitives.ReadInt64LittleEndian(index[32..]));
        return metadata >= 0 && bytes >= 0 && (bytes + PageBytes - 1) / PageBytes is var pages and >= 0
            && index.Length == HeaderBytes + (long)metadata + (pages * RowBytes)
            && BinaryPrimitives.ReadInt64LittleEndian(index[24..]) == copy.Entries && copy.Entries <= bytes / LengthBytes;
    }

    /// <summary>The page in which an entry begins.</summary>
    /// <returns>The page, the first entry that begins in it, and where in the page that one begins.</returns>
    public (int Page, long First, int Start) Find(EntryId entry)
    {
        var (low, high) = (0, Count);
        while (high - low > 1)
        {
            var middle = (low + high) / 2;
            (low, high) = FirstOf(middle) <= entry.Value ? (middle, high) : (low, middle);
        }
        return (low, FirstOf(low), BinaryPrimitives.ReadInt32LittleEndian(Row(low)[8..]));
    }

    /// <summary>What <see cref="Encode"/> got for a page.</summary>
    public (uint Checksum, uint First, int Start) RowOf(int page) =>
        (BinaryPrimitives.ReadUInt32LittleEndian(Row(page)), FirstOf(page), BinaryPrimitives.ReadInt32LittleEndian(Row(page)[8..]));

    /// <summary>The length of a page; only the last one is shorter than the others.</summary>
    public int LengthOf(int page) => (int)Math.Min(PageBytes, Bytes - ((long)page * PageBytes));

    /// <summary>Whether these are the bytes that were copied.</summary>
    public bool Verifies(int page, ReadOnlySpan<byte> content) =>
        Crc32C.Compute(content) == BinaryPrimitives.ReadUInt32LittleEndian(Row(page));

    /// <summary>Whether the first objects have the same content as those of another copy.</summary>
    public bool BeginsLike(PageIndex other, int objects)
    {
        var pages = objects * PagesPerObject;
        var same = 0;
        while (same < pages && same < Count && same < other.Count && Row(same)[..4].SequenceEqual(other.Row(same)[..4]))
            same++;
        return same == pages;
    }

    private static int ObjectsOf(int pages) => (pages + PagesPerObject - 1) / PagesPerObject;

    private uint FirstOf(int page) => BinaryPrimitives.ReadUInt32LittleEndian(Row(page)[4..]);

    private ReadOnlySpan<byte> Row(int page) => _bytes.AsSpan(_rows + (page * RowBytes), RowBytes);
}
