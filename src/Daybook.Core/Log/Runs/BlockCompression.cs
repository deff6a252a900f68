using System.IO.Compression;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Compresses the items of an entry in a run that is sorted by key. Neighbors have similar names, places and states, so they
/// shrink to less than half.</summary>
internal static class BlockCompression
{
    private const byte Plain = 0, Brotli = 2;
    private const int LeastBytes = 1024;

    /// <summary>Higher qualities take several times as long, and save a few percent.</summary>
    private const int Quality = 1;

    private const int WindowBits = 16;

    /// <summary>Writes the body of an entry. It is compressed if that saves an eighth.</summary>
    public static void Write(RecordEncoder body, ReadOnlySpan<byte> items)
    {
        var buffer = BufferPool<byte>.Instance.Rent(items.Length);
        if (items.Length >= LeastBytes
            && BrotliEncoder.TryCompress(items, buffer.AsSpan(0, items.Length / 8 * 7), out var length, Quality, WindowBits))
        {
            body.WriteByte(Brotli);
            body.WriteVarint(items.Length);
            body.WriteRaw(buffer.AsSpan(0, length));
        }
        else
        {
            body.WriteByte(Plain);
            body.WriteRaw(items);
        }
        BufferPool<byte>.Instance.Return(buffer);
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: the entry has no items that can be read.</exception>
    public static ReadOnlyMemory<byte> ItemsOf(JournalEntry entry)
    {
        var body = RunBlock.BodyOf(entry, RecordKind.RunItems);
        if (body.Span[0] == Plain)
            return body[1..];
        var decoder = new RecordDecoder(body.Span[1..]);
        var items = GC.AllocateUninitializedArray<byte>(checked((int)decoder.ReadVarint()));
        return body.Span[0] == Brotli && BrotliDecoder.TryDecompress(body.Span[(1 + decoder.Position)..], items, out var length)
            && length == items.Length
            ? items
            : throw new DaybookException(ErrorCode.Corrupted, $"Entry {entry.Entry} of ledger {entry.Ledger} cannot be decompressed.");
    }
}
