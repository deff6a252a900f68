using Daybook.Embedded.Store;
using Daybook.Embedded.Tests.Support;
using Daybook.Files;
using Daybook.Ledgers;
using Daybook.Servers.Files;
using Daybook.Testing.Faults;

namespace Daybook.Embedded.Tests.Store;

/// <summary>A segment is closed, replaced and opened again, while it is read and while the disk fails.</summary>
public sealed class ReplacedSegmentTests : IAsyncLifetime
{
    private const int Entries = 40;

    private static readonly byte[] s_secret = "4111111111111111"u8.ToArray();

    private readonly SimulatedFileSystem _files = new() { Faults = { SharingViolationRate = 0.3 } };
    private readonly LogLines _log = new();
    private Action<Action> _aroundRename = rename => rename();
    private EmbeddedLedgerStore _store = null!;
    private LedgerId _kept;

    public async Task InitializeAsync()
    {
        var options = new EmbeddedLedgerStoreOptions { SegmentBytes = 64 << 10, MaxEntryBytes = 4096, CompactBelow = 0, Logger = _log };
        _store = await EmbeddedLedgerStore.OpenAsync(SimulatedStore.Folder, options, new Intercepted(this));
        var (dead, kept) = (await _store.CreateAsync(), await _store.CreateAsync());
        for (var i = 0; i < Entries; i++)
            await Task.WhenAll(dead.AppendAsync(s_secret), kept.AppendAsync(SimulatedStore.Bytes(i, 4000)));
        await _store.DeleteAsync(dead.Id);
        _kept = kept.Id;
    }

    public async Task DisposeAsync() => await _store.DisposeAsync();

    [Fact]
    public async Task Reads_before_and_during_a_replacement_get_their_entries()
    {
        List<Task> reads = [Task.Run(ExpectKeptAsync), Task.Run(ExpectKeptAsync)];
        _aroundRename = rename =>
        {
            reads.Add(Task.Run(ExpectKeptAsync));
            rename();
        };

        await PurgeAsync();

        await Task.WhenAll(reads);
        Assert.Empty(HoldersAfterPowerLoss(s_secret));
    }

    [Theory, InlineData(FileOperation.Rename, true), InlineData(FileOperation.SyncDirectory, false)]
    public async Task Failed_replacement_is_logged_keeps_the_entries_and_is_repeated(FileOperation operation, bool keepsOldFile)
    {
        FailAtFirstRename(operation);

        Assert.Equal(ErrorCode.StoreFailed, (await Assert.ThrowsAsync<DaybookException>(PurgeAsync)).Code);

        Assert.Equal(keepsOldFile, Holds(SimulatedStore.SegmentPath(1), s_secret));
        Assert.Contains(_log.Lines, line => line.StartsWith("Warning: Deleted data cannot be removed", StringComparison.Ordinal));
        await ExpectKeptAsync();
        await PurgeAsync();
        await ExpectKeptAsync();
        Assert.Empty(HoldersAfterPowerLoss(s_secret));
    }

    [Fact]
    public async Task Rename_that_takes_effect_but_reports_an_error_counts_as_done()
    {
        _aroundRename = rename =>
        {
            rename();
            throw new IOException("The share did not respond.");
        };

        await PurgeAsync();

        await ExpectKeptAsync();
        Assert.Empty(HoldersAfterPowerLoss(s_secret));
    }

    [Fact]
    public async Task Purge_removes_what_a_failed_rewrite_and_a_failed_deletion_have_left()
    {
        FailAtFirstRename(FileOperation.Rename);
        await Assert.ThrowsAsync<DaybookException>(PurgeAsync);
        _files.Faults.FailNext(FileOperation.Delete);
        await _store.DeleteAsync(_kept);
        while (_store.ReclaimSpace())
            Assert.NotNull(_store.SpaceFailure);

        await PurgeAsync();

        Assert.Empty(HoldersAfterPowerLoss(s_secret));
        Assert.Empty(HoldersAfterPowerLoss(SimulatedStore.Bytes(0, 4000)));
    }

    [Fact]
    public async Task Files_of_Finder_and_Explorer_among_the_segments_are_ignored()
    {
        await _store.DisposeAsync();
        foreach (var name in (string[])[".DS_Store", "._0000000001.log", "Thumbs.db", "desktop.ini"])
            _files.Open(Path.Combine(SimulatedStore.Folder, "segments", name), create: true).Dispose();

        _store = await EmbeddedLedgerStore.OpenAsync(SimulatedStore.Folder, new() { SegmentBytes = 64 << 10, MaxEntryBytes = 1 }, _files);

        await ExpectKeptAsync();
    }

    private Task PurgeAsync() => ((IPurgingStore)_store).PurgeAsync(default).AsTask();

    private void FailAtFirstRename(FileOperation operation) => _aroundRename = first =>
    {
        _aroundRename = rename => rename();
        _files.Faults.FailNext(operation);
        first();
    };

    private async Task ExpectKeptAsync()
    {
        var reader = await _store.OpenAsync(_kept);
        for (var i = 0; i < Entries; i++)
            Assert.Equal(SimulatedStore.Bytes(i, 4000), (await reader.ReadAsync(new EntryId(i))).Data.ToArray());
    }

    private bool Holds(string path, byte[] value) => SmallFiles.ReadAll(_files, path).AsSpan().IndexOf(value) >= 0;

    private List<string> HoldersAfterPowerLoss(byte[] value)
    {
        _files.Crash();
        var folder = Path.Combine(SimulatedStore.Folder, "segments");
        return [.. _files.List(folder).Where(name => Holds(Path.Combine(folder, name), value))];
    }

    private sealed class Intercepted(ReplacedSegmentTests test) : FileSystemDecorator(test._files.ForOneProcess())
    {
        public override void Rename(string from, string to) => test._aroundRename(() => base.Rename(from, to));
    }
}
