using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Daybook.Ledgers;
using Daybook.Tiering.Copies;

namespace Daybook.Tiering.Reading;

/// <summary>A ledger that is read from its copy. It is closed, so nothing about it changes but that it may be deleted.</summary>
internal sealed class CopiedLedgerReader(LedgerId id, LedgerCopy copy, LedgerPages pages) : ILedgerReader
{
    public LedgerId Id => id;

    public ReadOnlyMemory<byte> Metadata => copy.Metadata;

    public bool IsClosed => true;

    public EntryId LastAddConfirmed => new(copy.Entries - 1);

    public async ValueTask<LedgerEntry> ReadAsync(EntryId entry, CancellationToken cancellationToken = default)
    {
        await foreach (var read in ReadAsync(entry, entry, cancellationToken).ConfigureAwait(false))
            return read;
        throw LedgerErrors.NoSuchEntry(id, entry, LastAddConfirmed);
    }

    public async IAsyncEnumerable<LedgerEntry> ReadAsync(
        EntryId first, EntryId last, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        if (last < first)
            yield break;
        if (first.Value < 0 || first > LastAddConfirmed)
            throw LedgerErrors.NoSuchEntry(id, first, LastAddConfirmed);
        var index = await pages.GetIndexAsync(id, cancellationToken).ConfigureAwait(false);
        var (page, entry, at) = index.Find(first);
        if (entry > first.Value)
            throw Damaged(id);
        var run = new PageRun(pages, id, copy, index, page, LastPage(index, last), cancellationToken);
        var content = await run.NextAsync().ConfigureAwait(false);
        for (; entry < first.Value; entry++)
            at += PageIndex.LengthBytes + LengthAt(index, content, at);
        for (; entry <= last.Value && entry < copy.Entries; entry++)
        {
            if (at > PageIndex.PageBytes - PageIndex.LengthBytes)
                (content, at) = (await run.NextAsync().ConfigureAwait(false), 0);
            var length = LengthAt(index, content, at);
            at += PageIndex.LengthBytes;
            if (length <= content.Length - at)
            {
                yield return new LedgerEntry(new EntryId(entry), content.AsMemory(at, length));
                at += length;
                continue;
            }
            var data = GC.AllocateUninitializedArray<byte>(length);
            for (var filled = 0; filled < length;)
            {
                if (at == PageIndex.PageBytes)
                    (content, at) = (await run.NextAsync().ConfigureAwait(false), 0);
                var part = at < content.Length ? Math.Min(length - filled, content.Length - at) : throw Damaged(id);
                content.AsSpan(at, part).CopyTo(data.AsSpan(filled));
                (filled, at) = (filled + part, at + part);
            }
            yield return new LedgerEntry(new EntryId(entry), data);
        }
        if (last > LastAddConfirmed)
            throw LedgerErrors.NoSuchEntry(id, LastAddConfirmed.Next, LastAddConfirmed);
    }

    public ValueTask<bool> WaitAsync(EntryId entry, CancellationToken cancellationToken = default) => new(entry <= LastAddConfirmed);

    /// <summary>The checksums are right, but what they cover makes no sense.</summary>
    public static DaybookException Damaged(LedgerId ledger) => new(ErrorCode.Corrupted,
        $"The copy of ledger {ledger} is damaged: its entries do not match its index. Restore it from a backup.");

    private int LengthAt(PageIndex index, byte[] page, int at) => at >= 0 && at <= page.Length - PageIndex.LengthBytes
        && BinaryPrimitives.ReadInt32LittleEndian(page.AsSpan(at)) is var length and >= 0 && length <= index.Bytes
        ? length : throw Damaged(id);

    /// <summary>The last page that an entry may reach into: where the next one begins.</summary>
    private int LastPage(PageIndex index, EntryId entry) => entry < LastAddConfirmed ? index.Find(entry.Next).Page : index.Count - 1;
}
