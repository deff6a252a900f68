using Daybook.Embedded;
using Daybook.Memory;
using Daybook.Releases.Archive;
using Daybook.Releases.Features;
using Daybook.Releases.Tests.Support;
using Daybook.Releases.Truncation;
using Daybook.Tiering;

namespace Daybook.Releases.Tests.Books;

/// <summary>Backups and under-stores that the binaries of each release wrote.</summary>
public sealed class StoredBackupTests
{
    public static TheoryData<string, string> Archives => Fixture.Of("archive");

    public static TheoryData<string, string> Features => Fixture.Of("features");

    [Theory]
    [MemberData(nameof(Archives))]
    public async Task Offloaded_ledger_is_only_in_the_under_store(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        var withoutTiers = new DaybookBuilder().UseEmbedded(fixture.Sample.BookFolder).Configure(options => options.Partitions = 1);
        var refused = await Assert.ThrowsAsync<DaybookException>(() => withoutTiers.OpenAsync().AsTask());
        Assert.Contains("under-store", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Archives))]
    public async Task Newest_backup_restores_the_whole_book_without_its_under_store(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        var sample = (ArchiveSample)fixture.Sample;
        Assert.Empty(await new BackupPlace(sample.Backups).VerifyAsync());
        Directory.Delete(sample.UnderStore, recursive: true);
        await RestoreAsync(sample, sample.Backups);
        await SampleAssert.IsWholeAsync(sample);
    }

    [Theory]
    [MemberData(nameof(Archives))]
    public async Task Earlier_backup_restores_the_events_that_expired_later(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        var sample = (ArchiveSample)fixture.Sample;
        var earlier = (await new BackupPlace(sample.Backups).ListAsync())[0];
        await RestoreAsync(sample, sample.Backups, new RestoreOptions { Backup = earlier.Name });
        await using var book = await sample.OpenAsync();
        Assert.Equal(7, await book.Streams.ReadAsync(new StreamId("team/expiring")).CountAsync());
        Assert.Null((await book.ReadAsync<Tally>(Filler.Key)).State);
    }

    [Theory]
    [MemberData(nameof(Features))]
    public async Task Encrypted_backup_restores_the_whole_book_with_its_timers(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        var sample = (FeaturesSample)fixture.Sample;
        var keys = Path.Combine(sample.BookFolder, "subject-keys.db");
        File.Move(keys, fixture["keys.db"]);
        await RestoreAsync(sample, sample.Backups);
        File.Move(fixture["keys.db"], keys);
        await SampleAssert.IsWholeAsync(sample);
        await SampleAssert.TimersFireOnceAsync(sample);
    }

    /// <summary>The first ledger of a folder has the id 0, and this backup still has it.</summary>
    [Fact]
    public async Task Backup_of_a_folder_restores_into_memory()
    {
        using var fixture = new Fixture("0.5.0", "features");
        var sample = (FeaturesSample)fixture.Sample;
        var ledgers = new MemoryLedgerStore();
        var records = new MemoryCoordinator();
        File.Delete(Path.Combine(sample.BookFolder, "read-models.db"));

        await InMemory(new DaybookBuilder()).RestoreAsync(sample.Backups, new() { SideEffectsOff = false });

        await using var book = await sample.OpenAsync(with: InMemory);
        SampleAssert.Same(sample.Recorded, await sample.DescribeAsync(book));

        DaybookBuilder InMemory(DaybookBuilder builder) => builder.UseLedgers(_ => new(ledgers)).UseCoordinator(_ => new(records));
    }

    private static async Task RestoreAsync(Sample sample, IUnderStore backups, RestoreOptions? options = null)
    {
        Directory.Delete(sample.BookFolder, recursive: true);
        await new DaybookBuilder().UseEmbedded(sample.BookFolder, Sample.SmallStore)
            .RestoreAsync(backups, (options ?? new()) with { SideEffectsOff = false });
    }
}
