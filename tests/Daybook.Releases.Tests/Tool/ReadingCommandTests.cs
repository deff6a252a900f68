using System.CommandLine;
using Daybook.Cli;
using Daybook.Releases.Archive;
using Daybook.Releases.Tests.Support;

namespace Daybook.Releases.Tests.Tool;

/// <summary>Looking at the book of any release leaves every file as it was, so that the release can still open it.</summary>
public sealed class ReadingCommandTests
{
    /// <summary>Commands with <c>--book</c> that change a book, or that never open a folder.</summary>
    private static readonly string[] s_others =
    [
        "redact", "jobs", "documents show",
        "import marten", "import jsonl", "promote", "repartition", "restore", "ledgers replicate", "ledgers show", "transactions resolve",
        "dead-letters replay", "dead-letters drop", "failover accept-loss", "failover no-loss", "upgrade finalize",
        "copy separate", "copy adopt", "side-effects on", "delete",
        "tenants suspend", "tenants resume", "tenants delete", "aggregates delete", "subscriptions retire",
    ];

    public static TheoryData<string, string> Closed => Fixture.Of("accounts");

    public static TheoryData<string, string> Killed => Fixture.Of("killed");

    public static TheoryData<string, string> Archives => Fixture.Of("archive");

    [Fact]
    public void Every_command_that_takes_a_book_is_tested_here_or_known_to_be_another_kind()
    {
        var known = ReadingCommands.All("").Select(words => string.Join(' ', words)).Concat(s_others).Append("bench").ToList();
        var untested = DaybookTool.Create(_ => null, null).Subcommands
            .Where(command => command.Name is not ("projections" or "reactions" or "plugins"))
            .SelectMany(command => command.Subcommands.Count == 0 ? [(Name: command.Name, Command: command)]
                : command.Subcommands.Select(leaf => (Name: $"{command.Name} {leaf.Name}", Command: leaf)))
            .Where(each => TakesBook(each.Command))
            .Where(each => !known.Exists(line => $"{line} ".StartsWith($"{each.Name} ", StringComparison.Ordinal)));
        Assert.Empty(untested.Select(each => each.Name));
    }

    [Theory]
    [MemberData(nameof(Closed))]
    public async Task Closed_book_is_not_written(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await ReadingCommands.AssertWriteNothingAsync(fixture.Sample, fixture["scratch"]);
    }

    [Theory]
    [MemberData(nameof(Killed))]
    public async Task Killed_book_is_not_recovered(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        ReadingCommands.AddCrashDebris(fixture.Sample);
        await ReadingCommands.AssertWriteNothingAsync(fixture.Sample, fixture["scratch"]);
        await SampleAssert.IsWholeAsync(fixture.Sample);
    }

    [Theory]
    [MemberData(nameof(Archives))]
    public async Task Under_store_and_backups_are_not_written(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        var (before, backups) = (FolderImage.Of(fixture.Sample.Folder), fixture.Sample.PathOf("backups"));
        string[] book = ["--book", fixture.Sample.BookFolder, "--under", ((ArchiveSample)fixture.Sample).UnderStore];
        Assert.Contains("label 0", await InProcessTool.RunAsync(["streams", "read", "roll/offloaded", .. book]), StringComparison.Ordinal);
        await InProcessTool.RunAsync(["verify", .. book]);
        await InProcessTool.RunAsync(["repair", .. book]);
        await InProcessTool.RunAsync(["backup", "--to", fixture["copy"], .. book]);
        await InProcessTool.RunAsync(["backups", "list", "--from", backups]);
        await InProcessTool.RunAsync(["verify", "--from", backups]);
        await InProcessTool.RunAsync(["restore", "--from", backups, "--book", fixture["restored"]]);
        SampleAssert.Same(before, FolderImage.Of(fixture.Sample.Folder));
    }

    [Fact]
    public async Task Book_without_lock_files_gets_none()
    {
        using var fixture = new Fixture("0.1.0-preview", "accounts");
        File.Delete(Path.Combine(fixture.Sample.BookFolder, "ledgers", "LOCK"));
        File.Delete(Path.Combine(fixture.Sample.BookFolder, "coordination", "LOCK"));
        var before = FolderImage.Of(fixture.Sample.Folder);
        await InProcessTool.RunAsync(["verify", "--book", fixture.Sample.BookFolder]);
        SampleAssert.Same(before, FolderImage.Of(fixture.Sample.Folder));
    }

    [Fact]
    public async Task Bench_leaves_the_book_as_it_was()
    {
        using var fixture = new Fixture("0.1.0-preview", "accounts");
        var before = FolderImage.Of(fixture.Sample.Folder);
        await InProcessTool.RunAsync(["bench", "--book", fixture.Sample.BookFolder]);
        SampleAssert.Same(before, FolderImage.Of(fixture.Sample.Folder));
    }

    private static bool TakesBook(Command command) => command.Options.Any(option => option.Name == "--book");
}
