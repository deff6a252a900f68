using Daybook.Files;
using Daybook.Ledgers;
using Daybook.Servers.Files;
using Daybook.Testing.Faults;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Invariants;

public sealed class UndeletedCacheTests
{
    [Fact]
    public async Task Cached_file_that_cannot_be_deleted_is_logged_and_fails_purges_until_it_is_gone()
    {
        var attic = new Attic { Disk = { Faults = { SharingViolationRate = 0.5 } } };
        var ledger = await attic.MoveAsync(entries: 20);
        var tiers = attic.Open();
        await Attic.ExpectAsync(tiers, ledger, entries: 20);
        attic.Disk.Faults.FailNext(FileOperation.Delete);

        await tiers.DeleteAsync(ledger);

        Assert.Contains(attic.Log.Lines, line => line.Contains("of the disk tier cannot be deleted", StringComparison.Ordinal));
        attic.Disk.Faults.FailNext(FileOperation.Delete);
        var failure = await Assert.ThrowsAsync<DaybookException>(() => ((IPurgingStore)tiers).PurgeAsync(default).AsTask());
        Assert.Contains(Assert.Single(attic.Disk.List("cache")), failure.Message, StringComparison.Ordinal);
        await ((IPurgingStore)tiers).PurgeAsync(default);
        Assert.Empty(attic.Disk.List("cache"));
    }

    [Fact]
    public async Task Folder_that_cannot_be_listed_after_a_restart_fails_purges_until_it_can()
    {
        var attic = new Attic();
        var ledger = await attic.MoveAsync(entries: 20);
        await Attic.ExpectAsync(attic.Open(), ledger, entries: 20);
        var disk = new Unlistable(attic.Disk);
        attic.Files = disk;
        var restarted = attic.Open();
        await Attic.ExpectAsync(restarted, ledger, entries: 20);
        await restarted.DeleteAsync(ledger);

        var failure = await Assert.ThrowsAsync<DaybookException>(() => ((IPurgingStore)restarted).PurgeAsync(default).AsTask());
        Assert.Contains("cannot be listed", failure.Message, StringComparison.Ordinal);

        disk.IsRepaired = true;
        await ((IPurgingStore)restarted).PurgeAsync(default);
        Assert.Empty(attic.Disk.List("cache"));
    }

    [Fact]
    public async Task Cached_file_that_cannot_be_examined_does_not_count_as_deleted()
    {
        var attic = new Attic();
        var ledger = await attic.MoveAsync(entries: 20);
        var disk = new Inaccessible(attic.Disk);
        attic.Files = disk;
        var tiers = attic.Open();
        await Attic.ExpectAsync(tiers, ledger, entries: 20);
        disk.IsDenied = true;

        await tiers.DeleteAsync(ledger);

        await Assert.ThrowsAsync<DaybookException>(() => ((IPurgingStore)tiers).PurgeAsync(default).AsTask());
        disk.IsDenied = false;
        await ((IPurgingStore)tiers).PurgeAsync(default);
        Assert.Empty(attic.Disk.List("cache"));
    }

    private sealed class Inaccessible(IFileSystem inner) : FileSystemDecorator(inner)
    {
        public bool IsDenied { get; set; }

        public override bool Exists(string path) => !IsDenied && base.Exists(path);

        public override void Delete(string path) => base.Delete(IsDenied ? throw new IOException("Permission denied") : path);
    }

    private sealed class Unlistable(IFileSystem inner) : FileSystemDecorator(inner)
    {
        public bool IsRepaired { get; set; }

        public override IReadOnlyList<string> List(string path) => IsRepaired ? base.List(path) : throw new IOException("I/O error");
    }
}
