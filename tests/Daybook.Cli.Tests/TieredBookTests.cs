using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Embedded;
using Daybook.Servers;
using Daybook.Tiering;

namespace Daybook.Cli.Tests;

/// <summary>Commands on a closed book whose ledgers were copied to an under-store, or have left for it.</summary>
public sealed class TieredBookTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("status")]
    [InlineData("verify")]
    [InlineData("doctor")]
    public async Task Book_whose_ledgers_are_still_in_its_folder_needs_no_under_store(string command)
    {
        await FillAsync(after: TimeSpan.FromDays(1));
        Assert.NotEmpty(Directory.GetFiles(_folder["under"], "*index"));
        await ExpectAsync(0, command, "--book", _folder["book"]);
    }

    [Fact]
    public async Task Book_whose_ledgers_have_left_needs_its_under_store_for_what_reads_them()
    {
        await FillAsync(after: TimeSpan.Zero);
        await ExpectAsync(0, "status", "--book", _folder["book"]);
        foreach (var command in new[] { "verify", "doctor" })
        {
            Assert.Contains("was offloaded to an under-store. Specify its location with --under PLACE.",
                await ExpectAsync(2, command, "--book", _folder["book"]), StringComparison.Ordinal);
            await ExpectAsync(0, command, "--book", _folder["book"], "--under", _folder["under"]);
        }
    }

    [Fact]
    public async Task Status_of_a_clone_names_what_is_missing()
    {
        await FillAsync(after: TimeSpan.FromDays(1));
        await ExpectAsync(0, "backup", "--book", _folder["book"], "--to", _folder["backups"]);
        await ExpectAsync(0, "restore", "--from", _folder["backups"], "--book", _folder["clone"], "--clone");
        Assert.Contains("its location with --under PLACE.", await ExpectAsync(2, "status", "--book", _folder["clone"]),
            StringComparison.Ordinal);
        await ExpectAsync(0, "status", "--book", _folder["clone"], "--under", _folder["backups"]);
    }

    private async Task FillAsync(TimeSpan after)
    {
        var builder = new DaybookBuilder().UseEmbedded(_folder["book"]).Configure(o => (o.Partitions, o.RecoveryPointEvery) = (1, 1000))
            .WithTiers(t => t.Offload(Under.Folder(_folder["under"]), after));
        for (var opening = 0; opening < 3; opening++) // each begins a ledger
        {
            await using var book = await builder.OpenAsync();
            var appends = Enumerable.Range(0, 1500).Select(number => book.Streams.AppendAsync(
                new StreamId($"a/{number % 10}"), ExpectedVersion.Any, new[] { new EventData("counted", "1"u8.ToArray()) },
                new CommandId(Guid.NewGuid())).AsTask());
            Assert.All(await Task.WhenAll(appends), outcome => Assert.IsType<Outcome.Accepted>(outcome));
            var storage = await book.Storage.OpenedAsync(default);
            if (opening == 2)
                await Wait.UntilAsync(() => MayLeaveAsync(storage.Coordinator), "a recovery point lies beyond the first ledger");
            await ((TieredLedgerStore)storage.Ledgers).OffloadAsync();
        }
    }

    private static async Task<bool> MayLeaveAsync(ICoordinator coordinator)
    {
        var manifest = JournalManifest.Parse("journals/0", (await coordinator.ReadAsync("journals/0"))!.Value.Span);
        return manifest.RecoveryPoint?.Offset >= manifest.Ledgers[1].First;
    }

    private static async Task<string> ExpectAsync(int code, params string[] words)
    {
        using var output = new StringWriter();
        var returned = await DaybookTool.RunAsync(words, _ => null, output, output);
        Assert.True(returned == code, output.ToString());
        return output.ToString();
    }
}
