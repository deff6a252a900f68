using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// An entry without the events that have expired. Where it is read, zeros fill their places: so every record stands where it stood, and
/// what points to it is still right. Layout in docs/internals/journal-format.md.
/// </summary>
internal static class SparseEntry
{
    /// <summary>No entry is larger: it has a batch and two records at most.</summary>
    private const int MostBytes = 64 << 20;

    /// <summary>Leaves parts of an entry out.</summary>
    /// <param name="entry">The entry, with zeros where something was left out before.</param>
    /// <param name="gaps">The parts, in order; they lie behind the frame and do not overlap.</param>
    public static byte[] Write(JournalEntry entry, IEnumerable<(int Start, int Length)> gaps)
    {
        using var encoder = new RecordEncoder(entry.Data.Length);
        encoder.WriteRaw(new byte[EntryFrame.HeaderBytes]);
        var at = EntryFrame.HeaderBytes;
        foreach (var (start, length) in gaps)
        {
            encoder.WriteBytes(entry.Data.Span[at..start]);
            encoder.WriteVarint(length);
            at = start + length;
        }
        encoder.WriteBytes(entry.Data.Span[at..]);
        encoder.WriteVarint(0);
        var bytes = encoder.WrittenSpan.ToArray();
        var format = EntryFormat.Of(entry.Data.Span);
        entry.Frame.Seal(bytes, format.With(format.Features | EntryFeatures.Sparse));
        return bytes;
    }

    /// <summary>An entry with all its places. One of another format is returned as it is.</summary>
    /// <param name="stored">A verified entry.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>.</exception>
    public static ReadOnlyMemory<byte> Fill(ReadOnlyMemory<byte> stored)
    {
        var format = EntryFormat.Of(stored.Span);
        if (!format.IsSparse)
            return stored;
        var entry = new byte[Run(stored.Span, [])];
        Run(stored.Span, entry);
        format.With(format.Features & ~EntryFeatures.Sparse).Write(entry); // for the next write of it
        return entry;
    }

    /// <summary>Copies what was kept, unless there is nowhere to.</summary>
    /// <returns>The length of the whole entry.</returns>
    private static int Run(ReadOnlySpan<byte> stored, Span<byte> entry)
    {
        if (!entry.IsEmpty)
            stored[..EntryFrame.HeaderBytes].CopyTo(entry);
        var at = (long)EntryFrame.HeaderBytes;
        for (var parts = new RecordDecoder(stored[EntryFrame.HeaderBytes..]); !parts.AtEnd; at += parts.ReadCount())
        {
            var kept = parts.ReadBytes();
            if (!entry.IsEmpty)
                kept.CopyTo(entry[(int)at..]);
            at += kept.Length;
        }
        return at <= MostBytes ? (int)at
            : throw new DaybookException(ErrorCode.Corrupted, $"A journal entry is damaged: it would have {at} bytes.");
    }
}
