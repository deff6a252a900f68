using Bank.Tests.Running;
using Daybook.Embedded.Store;
using Daybook.Servers.Debian;

namespace Bank.Tests.Program;

/// <summary>A disk that is full or cannot be written: the real program on a real file system.</summary>
[Soak]
public sealed class DiskTests
{
    private const long MiB = 1024 * 1024;
    private static readonly string s_journal = ShippedJournal.File;

    [SkippableFact(typeof(MissingToolException))]
    public async Task A_disk_without_room_for_the_journal_is_named_and_the_import_goes_well_once_there_is_room()
    {
        await using var disk = await SmallDisk.MountAsync(16 * MiB);
        var full = await FailsAsync(disk, "import", s_journal, "--exit");
        Assert.Contains("No space left on device", full, StringComparison.Ordinal);
        await disk.ResizeAsync(256 * MiB);
        await AssertImportsAsync(disk);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task A_disk_that_fills_up_during_an_import_is_named_and_the_import_is_completed_once_there_is_room()
    {
        await using var disk = await SmallDisk.MountAsync(new EmbeddedLedgerStoreOptions().SegmentBytes + (2 * MiB));
        var full = await FailsAsync(disk, "import", s_journal, "--exit");
        Assert.Contains("disk is full", full, StringComparison.Ordinal);
        Assert.Contains("No space left on device", await FailsAsync(disk, "balances"), StringComparison.Ordinal);
        await disk.ResizeAsync(256 * MiB);
        await AssertImportsAsync(disk);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task A_disk_that_became_read_only_is_named_and_nothing_is_lost()
    {
        await using var disk = await SmallDisk.MountAsync(256 * MiB);
        await AssertImportsAsync(disk);
        await disk.MakeReadOnlyAsync();
        // of journal or read models
        Assert.Matches("ead-only file system|readonly database|unable to open", await FailsAsync(disk, "import", s_journal, "--exit"));
        await disk.MakeWritableAsync();
        await AssertImportsAsync(disk);
    }

    /// <summary>Runs the program, which must end with one line that names the folder.</summary>
    private static async Task<string> FailsAsync(SmallDisk disk, params string[] args)
    {
        var run = await BankAsync(disk, args);
        Assert.Equal(1, run.ExitCode);
        // A run that lasts long enough also warns that its read models are stuck.
        var error = Assert.Single(run.Error.TrimEnd().Split('\n'), line => !line.Contains("ProgressLog[2010]", StringComparison.Ordinal));
        Assert.StartsWith("bank: ", error, StringComparison.Ordinal);
        Assert.Contains(disk.Data, error, StringComparison.Ordinal);
        return error;
    }

    /// <summary>The import ends well, and with the balances of one that never met a full disk.</summary>
    private static async Task AssertImportsAsync(SmallDisk disk)
    {
        var run = await BankAsync(disk, "import", s_journal, "--exit");
        Assert.True(run.ExitCode == 0, run.Error);
        Assert.Equal(await ShippedJournal.BalancesAsync(),
            await ReferenceBalances.OfBankAsync((await BankAsync(disk, "balances", "--csv")).Output));
        var audit = await BankAsync(disk, "audit");
        Assert.True(audit.ExitCode == 0, audit.Output + audit.Error);
    }

    /// <summary>Runs the program on the disk, in a separate process.</summary>
    private static Task<BankRun> BankAsync(SmallDisk disk, params string[] args) =>
        BankProcess.RunAsync(Path.GetTempPath(), [.. args, "--data", disk.Data]);
}
