using System.Buffers.Binary;
using Daybook.Ledgers;

namespace Daybook.Postgres.Ledgers;

/// <summary>
/// A row of the table <c>entries</c>: consecutive entries of one ledger and one commit, each preceded by its length. Transactions on hot
/// aggregates write many small entries, and a row for each would cost the server more than the commit does.
/// </summary>
internal sealed record EntryRow(EntryId First, EntryId Last, uint Checksum, ReadOnlyMemory<byte> Data)
{
    /// <summary>What a row needs for each entry besides its bytes.</summary>
    public const int LengthBytes = sizeof(int);

    /// <summary>Reading one entry reads its whole row, so only a single entry may make a row larger than this.</summary>
    private const int MaxBytes = 8 * 1024;

    /// <summary>Makes a row of the first appends of a ledger: at least one.</summary>
    /// <param name="appends">Consecutive appends.</param>
    /// <param name="buffer">Receives the data of the row.</param>
    public static EntryRow Pack(ReadOnlySpan<PendingAppend> appends, Memory<byte> buffer)
    {
        var (size, last) = (0, appends[0].Id);
        foreach (var append in appends)
        {
            if (size > 0 && size + LengthBytes + append.Data.Length > MaxBytes)
                break;
            BinaryPrimitives.WriteInt32LittleEndian(buffer.Span[size..], append.Data.Length);
            append.Data.CopyTo(buffer[(size + LengthBytes)..]);
            (size, last) = (size + LengthBytes + append.Data.Length, append.Id);
        }
        return new EntryRow(appends[0].Id, last, Crc32C.Compute(buffer.Span[..size]), buffer[..size]);
    }

    /// <summary>The entries, in order.</summary>
    /// <returns>Null if the row is damaged.</returns>
    public List<LedgerEntry>? Unpack()
    {
        if (Crc32C.Compute(Data.Span) != Checksum)
            return null;
        var (entries, rest) = (new List<LedgerEntry>(), Data);
        while (BinaryPrimitives.TryReadUInt32LittleEndian(rest.Span, out var length) && length <= rest.Length - LengthBytes)
        {
            entries.Add(new LedgerEntry(new EntryId(First.Value + entries.Count), rest.Slice(LengthBytes, (int)length)));
            rest = rest[(LengthBytes + (int)length)..];
        }
        return rest.IsEmpty && entries is [.., var last] && last.Id == Last ? entries : null;
    }
}
