using System.Text;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Servers.Fuzzing;

namespace Daybook.Core.Tests.Summaries;

/// <summary>Stored summaries depend on these bytes and keys. Never change them.</summary>
public sealed class SummaryFormatTests
{
    private const int Order = 212_453, Paid = 495_515, North = 1_034_685;

    private const string Ranges =
        "DB0A0000" + "5A204D86" + "0700000000000000" + "E803000000000000" + "4A010000" + "1F000000" // frame: epoch 7, 330 records from 1000
        + "1B000000" + "30" // one record of kind 48
        + "80" + "05" + "0C" + "03" + "64" + "02" + "E5FB0C" + "B6A311" // ledger 5, entry 12, 3 entries, 100 records, 2 keys
        + "0C" + "01" + "C801" + "01" + "9B9F1E" // branches and notices; the next entry, 200 records, 1 key
        + "93" + "09" + "00" + "02" + "1E" + "00"; // any event, any tenant, expired; ledger 9, entry 0, 2 entries, 30 records

    private const string Tenants =
        "DB0A0000" + "1481DCC0" + "0700000000000000" + "E803000000000000" + "4A010000" + "0B000000"
        + "07000000" + "31" + "01" + "BD933F" + "00" + "00";

    private static readonly List<RangeSummary> s_block =
    [
        new(new(1000), new(1100), new(5), 12, 14, new(RangeTraits.None, [Order, Paid], [North])),
        new(new(1100), new(1300), new(5), 15, 15, new(RangeTraits.Branches | RangeTraits.Notices, [Paid], [])),
        new(new(1300), new(1330), new(9), 0, 1, new(RangeTraits.AnyEvent | RangeTraits.AnyTenant | RangeTraits.Expired, [], [])),
    ];

    [Fact]
    public void Keys_are_pinned()
    {
        Assert.Equal((Order, North), SummaryKeys.OfStream("order/@tenant:north/17"u8));
        Assert.Equal((Order, null), SummaryKeys.OfStream("order/@tenant:north"u8));
        Assert.Equal((null, null), SummaryKeys.OfStream("order"u8));
        Assert.Equal(Paid, SummaryKeys.OfType("shop.paid.v1"u8));
    }

    [Fact]
    public void Block_has_its_golden_bytes_and_is_read_from_them()
    {
        Assert.Equal(Ranges, Convert.ToHexString(SummaryBlock.WriteRanges(new Epoch(7), s_block)));
        Assert.Equal(Tenants, Convert.ToHexString(SummaryBlock.WriteTenants(new Epoch(7), s_block)));

        var read = SummaryBlock.ReadRanges(EntryOf(Ranges));
        SummaryBlock.ReadTenants(EntryOf(Tenants), read);

        Assert.Equal(s_block.Select(Describe), read.Select(Describe));
    }

    [Fact]
    public void Manifest_lists_the_ledgers_and_a_copy_keeps_only_what_lies_before_its_end()
    {
        const string json = """{"format":7,"level":"0.3.0","epoch":0,"ledgers":[],"start":0,"checkpoint":null,"summaries":[""" +
            """{"ledger":8,"from":0,"end":900},{"ledger":11,"from":1000,"end":1330}]}""";
        SummaryLedger[] ledgers = [new(new(8), default, new(900)), new(new(11), new(1000), new(1330))];

        Assert.Equal(json, Encoding.UTF8.GetString(new JournalManifest { Level = BookLevels.V03, Summaries = ledgers }.ToBytes()));
        Assert.Equal(ledgers, JournalManifest.Parse("journals/0", Encoding.UTF8.GetBytes(json)).Summaries);
        Assert.Equal([ledgers[0] with { End = new(500) }], SummaryLedger.Before(ledgers, new(500)));
    }

    [Fact]
    public Task Damaged_block_gets_a_named_error() => new Fuzzer(2000).RunAsync(
        [Convert.FromHexString(Ranges), Convert.FromHexString(Tenants)],
        input =>
        {
            var entry = EntryOf(Ranges) with { Data = input }; // behind the checksum
            if (input.Length > EntryFrame.HeaderBytes + 4 && input[EntryFrame.HeaderBytes + 4] == (byte)RecordKind.SummaryTenants)
                SummaryBlock.ReadTenants(entry, [.. s_block]);
            else
                SummaryBlock.ReadRanges(entry);
        });

    private static JournalEntry EntryOf(string hex) => JournalReader.Verified(default, new(default, Convert.FromHexString(hex)));

    private static string Describe(RangeSummary range) =>
        $"{range.From} {range.End} {range.Ledger} {range.FirstEntry} {range.LastEntry} " +
        $"{range.Keys.Traits} {string.Join(' ', range.Keys.Names)}/{string.Join(' ', range.Keys.Tenants!)}";
}
