using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// Consecutive ranges as two entries of a <see cref="SummaryLedger"/>. The second has the tenants, so that other readers do not pay for
/// them. Layout in docs/internals/journal-format.md, pinned by golden bytes.
/// </summary>
internal static class SummaryBlock
{
    /// <summary>Set among the traits of a range that does not continue the entries of the range before it.</summary>
    private const byte HasPlace = 0x80;

    public static byte[] WriteRanges(Epoch epoch, List<RangeSummary> ranges) =>
        Write(epoch, ranges, RecordKind.SummaryRanges, static (encoder, range, before) =>
        {
            var continues = before is not null && before.Ledger == range.Ledger && before.LastEntry + 1 == range.FirstEntry;
            encoder.WriteByte((byte)((byte)range.Keys.Traits | (continues ? 0 : HasPlace)));
            if (!continues)
            {
                encoder.WriteVarint(range.Ledger.Value);
                encoder.WriteVarint(range.FirstEntry);
            }
            encoder.WriteVarint(range.LastEntry - range.FirstEntry + 1);
            encoder.WriteVarint(range.End.Value - range.From.Value);
            WriteKeys(encoder, range.Keys.Names);
        });

    public static byte[] WriteTenants(Epoch epoch, List<RangeSummary> ranges) =>
        Write(epoch, ranges, RecordKind.SummaryTenants, static (encoder, range, _) => WriteKeys(encoder, range.Keys.Tenants!));

    /// <summary>The ranges of a block, without their tenants.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>.</exception>
    public static List<RangeSummary> ReadRanges(JournalEntry entry)
    {
        var (ranges, from, ledger, first) = (new List<RangeSummary>(), entry.Frame.First, default(LedgerId), 0u);
        for (var decoder = BodyOf(entry, RecordKind.SummaryRanges); !decoder.AtEnd;)
        {
            var traits = decoder.ReadByte();
            if ((traits & HasPlace) != 0)
                (ledger, first) = (new LedgerId(decoder.ReadVarint()), (uint)decoder.ReadVarint());
            var (entries, records) = ((uint)decoder.ReadCount(), decoder.ReadCount());
            if (entries == 0 || records == 0)
                throw Damaged(entry.Ledger, "a range is empty");
            var keys = new RangeKeys((RangeTraits)(traits & ~HasPlace), ReadKeys(ref decoder), null);
            ranges.Add(new RangeSummary(from, from.Plus(records), ledger, first, first + entries - 1, keys));
            (from, first) = (from.Plus(records), first + entries);
        }
        return from == entry.Frame.Next ? ranges : throw Damaged(entry.Ledger, "the ranges of a block do not add up");
    }

    /// <summary>Adds their tenants to the ranges of a block.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>.</exception>
    public static void ReadTenants(JournalEntry entry, List<RangeSummary> ranges)
    {
        var decoder = BodyOf(entry, RecordKind.SummaryTenants);
        for (var i = 0; i < ranges.Count; i++)
            ranges[i] = ranges[i] with { Keys = ranges[i].Keys with { Tenants = ReadKeys(ref decoder) } };
        if (!decoder.AtEnd || entry.Frame.First != ranges[0].From)
            throw Damaged(entry.Ledger, "the tenants of a block belong to other ranges");
    }

    /// <summary>Writes ascending keys as their differences.</summary>
    public static void WriteKeys(RecordEncoder encoder, int[] keys)
    {
        encoder.WriteVarint(keys.Length);
        for (var i = 0; i < keys.Length; i++)
            encoder.WriteVarint(keys[i] - (i == 0 ? 0 : keys[i - 1]));
    }

    public static int[] ReadKeys(ref RecordDecoder decoder)
    {
        var keys = new int[decoder.ReadCountOf(1)];
        for (var i = 0; i < keys.Length; i++)
            keys[i] = (decoder.ReadCount() + (i == 0 ? 0 : keys[i - 1])) & SummaryKeys.Mask;
        return keys;
    }

    public static DaybookException Damaged(LedgerId ledger, string what) =>
        new(ErrorCode.Corrupted, $"The summaries in ledger {ledger} are damaged: {what}.");

    private static byte[] Write(
        Epoch epoch, List<RangeSummary> ranges, RecordKind kind, Action<RecordEncoder, RangeSummary, RangeSummary?> write)
    {
        using var entry = new EntryBuilder(default, 0, ranges[0].From, new RecordEncoder());
        entry.Begin(kind);
        for (var i = 0; i < ranges.Count; i++)
            write(entry.Encoder, ranges[i], i == 0 ? null : ranges[i - 1]);
        entry.Complete();
        var bytes = entry.Bytes.ToArray();
        new EntryFrame(epoch, ranges[0].From, (int)(ranges[^1].End.Value - ranges[0].From.Value))
            .Seal(bytes, new EntryFormat(EntryFormat.Last, EntryFeatures.None));
        return bytes;
    }

    private static RecordDecoder BodyOf(JournalEntry entry, RecordKind kind) =>
        entry.RecordAt(EntryFrame.HeaderBytes) is var record && record.Kind == kind
            ? new RecordDecoder(record.Body)
            : throw Damaged(entry.Ledger, $"entry {entry.Entry} has a record of kind {(int)record.Kind}");
}
