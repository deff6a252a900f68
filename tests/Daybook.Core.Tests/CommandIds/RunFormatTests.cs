using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Memory;
using Daybook.Scheduling;

namespace Daybook.Core.Tests.CommandIds;

/// <summary>The stored bytes of the command index never change. The expected ones were computed by a separate program.</summary>
public sealed class RunFormatTests
{
    private const string Manifest = """
        {"format":6,"epoch":7,"ledgers":[{"id":1,"first":0}],"start":0,"checkpoint":null,"commands":{"key":42,"start":0,"end":900,
        "runs":[{"from":0,"end":900,"oldest":5,"newest":9,"ids":{"least":3,"greatest":8,"random":true,"early":false},
        "layout":{"ledger":4,"count":800,"permanent":2,"bytes":8000,"buckets":2,"entries":2,"filter":1504},
        "hasOutcomes":true,"isExpired":true}],"last":{"ledger":1,"entry":17}}}
        """;

    [Fact]
    public async Task Run_has_its_golden_bytes()
    {
        var ledgers = new MemoryLedgerStore();
        await using var ledger = await ledgers.CreateAsync();
        using var writer = new RunWriter(ledger, new Epoch(7), new RunSize(new JournalOffset(100), 2, 24), Scheduler.ThreadPool);
        writer.Add(new RunItem(0x1122334455667788, new JournalOffset(105), false, default));
        writer.Add(new RunItem(0x99AABBCCDDEEFF01, new JournalOffset(101), true, new byte[] { 0xAB, 0xCD }));
        Assert.Equal(new RunLayout(ledger.Id, 2, 1, 21, 1, 1, 32), await writer.EndItemsAsync(default));
        await writer.CloseAsync("{}"u8.ToArray(), default);

        var reader = await ledgers.OpenAsync(ledger.Id);
        var entries = reader.ReadAsync(new EntryId(0), reader.LastAddConfirmed);
        Assert.Equal(
            [
                "DB0200009C3417F507000000000000006400000000000000010000001B000000"
                    + "17000000200088776655443322111401FFEEDDCCBBAA990702ABCD",
                "DB0200003F0E5931070000000000000064000000000000000100000025000000"
                    + "21000000210004004000010004000020020008001000008000000000080004010000001001",
                "DB02000067B8427F070000000000000064000000000000000100000007000000"
                    + "03000000227B7D",
            ],
            await entries.Select(each => Convert.ToHexString(each.Data.Span)).ToListAsync());
    }

    [Fact]
    public void Id_has_its_golden_hash_and_time() => Assert.Equal(
        new CommandKey(0x524B32212AF570C5, 0x019B76DAA800), CommandKey.Of(new(Guid.Parse("019b76da-a800-7123-8456-789abcdef012")), 42));

    [Fact]
    public void Manifest_with_runs_has_the_json_of_format_6()
    {
        var json = Manifest.ReplaceLineEndings("");
        var manifest = JournalManifest.Parse("journals/0", Encoding.UTF8.GetBytes(json)) with { Format = 1 };
        Assert.Equal(json, Encoding.UTF8.GetString(manifest.ToBytes()));
        Assert.Contains(new LedgerId(4), manifest.Named);

        var withoutRuns = manifest with { Commands = manifest.Commands!.Before(default) };
        Assert.StartsWith("{\"format\":1,", Encoding.UTF8.GetString(withoutRuns.ToBytes()), StringComparison.Ordinal);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Cause_is_stored_as_a_header_that_applications_do_not_see(bool hasOwn)
    {
        var options = new CommandOptions { CausedAt = 1_767_225_600, Tenant = "t" };
        using var encoder = new RecordEncoder();
        new CommandHeader(new(Guid.AllBitsSet), 0, hasOwn ? options.With("user", "ann") : options, 1).Write(encoder);
        Assert.True(encoder.WrittenSpan.IndexOf("\rdaybook.cause\n1767225600"u8) > 0);

        var decoder = new RecordDecoder(encoder.WrittenSpan);
        var read = CommandHeader.Read(ref decoder).Options;
        Assert.Equal(options.CausedAt, read.CausedAt);
        Assert.Equal(hasOwn ? ["user"] : null, read.Headers?.Keys.ToArray());
    }
}
