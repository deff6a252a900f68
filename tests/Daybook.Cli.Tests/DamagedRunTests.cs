using Daybook.Embedded;
using Daybook.Servers;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Cli.Tests;

/// <summary>One bit of the stream index flips in a folder.</summary>
public sealed class DamagedRunTests : IDisposable
{
    private const int Counters = 20;

    private static readonly string[] s_checks = ["doctor", "verify", "repair"];

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact, Soak]
    public async Task Doctor_verify_and_repair_agree_and_the_repair_loses_nothing()
    {
        var (run, entry) = await FillAsync();
        FlipBitIn(entry);

        foreach (var command in s_checks)
            Assert.Matches($"Ledger {run}, a run of the stream index .* do not restore a backup", await ExpectAsync(1, command));
        Assert.Contains($"ledger {run} of partition 0 was dropped", await ExpectAsync(0, "repair", "--apply"), StringComparison.Ordinal);

        foreach (var command in s_checks)
            await ExpectAsync(0, command);
        await using var book = await OpenAsync();
        for (var i = 0; i < Counters; i++)
            Assert.Equal(new Counter(i + 1), (await book.ReadAsync<Counter>($"c{i}")).State);
        Assert.DoesNotContain(run, await book.OwnerOf(default).Journal.Reader.Store.ListAsync().ToListAsync());
    }

    private async Task<string> ExpectAsync(int expected, params string[] words)
    {
        var (code, output) = await ToolAsync([.. words, "--book", _folder["book"]]);
        Assert.True(code == expected, $"'{words[0]}' returned {code}: {output}");
        return output;
    }

    /// <summary>The store does not open with damage in its newest segment, so the run is followed by enough to begin another.</summary>
    private async Task<(LedgerId Run, byte[] Entry)> FillAsync()
    {
        await using var book = await OpenAsync();
        for (var i = 0; i < Counters; i++)
            await book.SendAsync(new Count($"c{i}", i + 1), new CommandId(Guid.NewGuid()));
        var owner = book.OwnerOf(default);
        await owner.Heads.FlushAsync();
        EventData[] filler = [new("filled", new byte[50_000])];
        for (var i = 0; i < 100; i++)
            await book.Streams.AppendAsync(StreamId.For("filler", "a"), ExpectedVersion.Any, filler, new CommandId(Guid.NewGuid()));
        var run = await owner.Journal.Reader.Store.OpenAsync(owner.Journal.Manifest.Heads!.Runs[0].Layout.Ledger);
        return (run.Id, (await run.ReadAsync(new EntryId(0))).Data.ToArray());
    }

    private void FlipBitIn(byte[] entry)
    {
        var file = Assert.Single(Directory.GetFiles(_folder["book/ledgers"], "*", SearchOption.AllDirectories),
            path => File.ReadAllBytes(path).AsSpan().IndexOf(entry) >= 0);
        var bytes = File.ReadAllBytes(file);
        bytes[bytes.AsSpan().IndexOf(entry) + (entry.Length / 2)] ^= 1;
        File.WriteAllBytes(file, bytes);
    }

    private ValueTask<Book> OpenAsync() => new DaybookBuilder()
        .UseEmbedded(_folder["book"], new() { SegmentBytes = 4 << 20, MaxEntryBytes = 1 << 20 }).AddTestHandlers()
        .Configure(o => (o.Partitions, o.MaxRecordBytes) = (1, 1 << 16)).OpenAsync();
}
