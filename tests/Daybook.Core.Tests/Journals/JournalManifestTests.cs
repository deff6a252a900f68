using Daybook.Core.Log;
using Daybook.Memory;

namespace Daybook.Core.Tests.Journals;

public sealed class JournalManifestTests
{
    private const string Key = "journal/0";
    private readonly MemoryCoordinator _coordinator = new();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task L11_write_whose_answer_is_lost_counts_if_the_coordinator_has_it(bool isWritten)
    {
        var first = await _coordinator.CreateAsync(Key, new JournalManifest { Epoch = new Epoch(1) }.ToBytes());
        var lost = new InDoubtException(ErrorCode.StoreFailed, "The answer was lost.");
        var coordinator = new InterruptedCoordinator(_coordinator);
        if (isWritten)
            coordinator.AfterUpdate = _ => Task.FromException(lost);
        else
            coordinator.BeforeUpdate = _ => Task.FromException(lost);
        var write = SettledWrite.WriteAsync(coordinator, Key, new JournalManifest { Epoch = new Epoch(2) }.ToBytes(), first.Version,
            default).AsTask();
        if (isWritten)
            Assert.Equal((await _coordinator.ReadAsync(Key))!.Version, await write);
        else
            Assert.Same(lost, await Assert.ThrowsAsync<InDoubtException>(() => write));
    }

    [Fact]
    public void Manifest_of_a_newer_format_is_refused_with_both_formats()
    {
        var refused = Assert.Throws<DaybookException>(() => JournalManifest.Parse(Key, new JournalManifest { Format = 9 }.ToBytes()));
        Assert.Equal(ErrorCode.NewerFormat, refused.Code);
        Assert.Contains("has format 9; this version reads up to 7", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Manifest_with_a_rewritten_ledger_has_the_json_of_format_2()
    {
        var (one, two) = (new JournalLedger(new LedgerId(1), default), new JournalLedger(new LedgerId(5), new JournalOffset(1200)));
        var edit = new ManifestRecord(_coordinator, Key).Edit(new Epoch(7), null, default);
        var manifest = await edit.RewriteAsync(new JournalManifest { Epoch = new Epoch(7), Ledgers = [one, two] }, one, new LedgerId(9));
        const string json =
            """{"format":2,"epoch":7,"ledgers":[{"id":1,"first":0,"rewritten":9},{"id":5,"first":1200}],"start":0,"checkpoint":null,"truncated":[1]}""";
        Assert.Equal(json, System.Text.Encoding.UTF8.GetString(manifest.ToBytes()));
        var read = JournalManifest.Parse(Key, manifest.ToBytes());
        Assert.Equal([new LedgerId(9), new LedgerId(5), new LedgerId(1)], read.Named);
        Assert.Equal([new LedgerId(9)], (await edit.TruncateAsync(read, new JournalOffset(1200), default)).Truncated);
    }
}
