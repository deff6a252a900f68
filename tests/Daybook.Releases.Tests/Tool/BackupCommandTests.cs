using Daybook.Releases.Tests.Support;

namespace Daybook.Releases.Tests.Tool;

/// <summary><c>daybook backup</c> on the books of each release, before any newer version has opened them.</summary>
public sealed class BackupCommandTests
{
    public static TheoryData<string, string> Books => Fixture.Of("accounts", "killed", "keys", "truncated");

    public static TheoryData<string, string> Features => Fixture.Of("atomic", "batches", "command-index", "dead-letters", "grains");

    [SkippableTheory]
    [MemberData(nameof(Books))]
    public async Task Restored_backup_is_whole(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await BackUpAsync(fixture, fixture["backups"]);
        await InProcessTool.RunAsync(["verify", "--from", fixture["backups"]]);
        await AssertRestoresAsync(fixture, fixture["backups"]);
    }

    [Theory, Soak]
    [MemberData(nameof(Features))]
    public Task Restored_backup_has_what_each_feature_stored(string release, string name) => Restored_backup_is_whole(release, name);

    [Theory]
    [InlineData("truncated", true)]
    [InlineData("accounts", false)]
    public async Task Backup_warns_that_a_truncated_book_may_lack_timers(string name, bool warns)
    {
        using var fixture = new Fixture("0.1.0", name);
        Assert.Equal(warns, (await BackUpAsync(fixture, fixture["backups"])).Contains("has timers", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Second_backup_of_a_book_without_an_id_copies_nothing()
    {
        using var fixture = new Fixture("0.1.0-preview", "accounts");
        Assert.DoesNotContain(" 0 bytes", await BackUpAsync(fixture, fixture["backups"]), StringComparison.Ordinal);
        Assert.Contains(" 0 bytes", await BackUpAsync(fixture, fixture["backups"]), StringComparison.Ordinal);
        await AssertRestoresAsync(fixture, fixture["backups"]);
    }

    [Fact]
    public async Task Two_books_without_ids_share_no_ledgers_in_one_place()
    {
        using var first = new Fixture("0.1.0-preview", "accounts");
        using var second = new Fixture("0.1.0-preview", "killed");
        await BackUpAsync(first, first["backups"]);
        var name = (await BackUpAsync(second, first["backups"])).Split(' ')[1];
        await AssertRestoresAsync(second, first["backups"], "--backup", name);
    }

    private static Task<string> BackUpAsync(Fixture fixture, string place) =>
        InProcessTool.RunAsync(["backup", "--book", fixture.Sample.BookFolder, "--to", place]);

    private static async Task AssertRestoresAsync(Fixture fixture, string place, params string[] more)
    {
        Directory.Delete(fixture.Sample.BookFolder, recursive: true);
        await InProcessTool.RunAsync(
            ["restore", "--from", place, "--book", fixture.Sample.BookFolder, "--side-effects-off", "false", .. more]);
        await SampleAssert.IsWholeAsync(fixture.Sample);
    }
}
