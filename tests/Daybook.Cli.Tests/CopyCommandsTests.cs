using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Embedded;
using Daybook.Embedded.Coordination;
using Daybook.Servers;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Cli.Tests;

[Slow]
public sealed class CopyCommandsTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private string Book => _folder["book"];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Side_effects_are_shown_as_off_until_they_are_turned_on(bool isRestored)
    {
        await AppendAsync(isRestored ? _folder["original"] : Book);
        if (isRestored)
            await SucceedsAsync("is complete", "backup", "--book", _folder["original"], "--to", _folder["backups"]);
        await (isRestored
            ? SucceedsAsync("timers are off", "restore", "--from", _folder["backups"], "--book", Book)
            : SucceedsAsync("is now a separate book", "copy", "separate", "--book", Book));

        await SucceedsAsync("Run 'daybook side-effects on'", "status", "--book", Book);
        Assert.Equal(1, (await ToolAsync("side-effects", "status", "--book", Book)).Code);
        await SucceedsAsync("are now on", "side-effects", "on", "--book", Book);
        await SucceedsAsync("were already on", "side-effects", "on", "--book", Book);
        await SucceedsAsync("are on.", "side-effects", "status", "--book", Book);
    }

    [Theory]
    [InlineData("0.2.0", "0.6.0", true)]
    [InlineData("0.5.0", "0.6.0", false)]
    [InlineData("0.6.0", "0.6.0", true)]
    [InlineData("0.6.0", "0.6.0", false)]
    public async Task Turning_side_effects_off_raises_the_level_only_if_needed_and_says_so(string before, string after, bool isRestored)
    {
        var original = isRestored ? _folder["original"] : Book;
        await AppendAsync(original);
        await using (var records = await LocalCoordinator.OpenAsync(Path.Combine(original, "coordination")))
        {
            var naming = NamingRecord.ToBytes(BookNaming.Exact, new StoredLevel(Version.Parse(before)));
            await records.UpdateAsync(BookKeys.Naming, naming, (await records.ReadAsync(BookKeys.Naming))!.Version);
        }
        await SucceedsAsync("is complete", "backup", "--book", original, "--to", _folder["backups"]);

        var (_, output) = await (isRestored
            ? ToolAsync("restore", "--from", _folder["backups"], "--book", Book, "--side-effects-off")
            : ToolAsync("copy", "separate", "--book", Book));

        Assert.Equal(before != after, output.Contains($"level was raised from {before} to {after}", StringComparison.Ordinal));
        await SucceedsAsync($"is at level {after}", "upgrade", "status", "--book", Book);
        Assert.Equal(1, (await ToolAsync("side-effects", "status", "--book", Book)).Code);
    }

    [Fact]
    public async Task Separated_folder_is_repaired_with_its_new_id()
    {
        await AppendAsync(Book);
        await SucceedsAsync("separate book", "copy", "separate", "--book", Book);
        var id = await AppendAsync(Book);
        Directory.Delete(_folder["book/coordination"], recursive: true);

        await SucceedsAsync("Nothing would be lost.", "repair", "--book", Book, "--apply");
        await using var book = await new DaybookBuilder().UseEmbedded(Book).OpenAsync();
        Assert.True(await book.Admin.AreSideEffectsOffAsync());
        Assert.Equal((id, 2), ((await book.Streams.HeadAsync()).Book, await book.Streams.ReadAllAsync().CountAsync()));
    }

    [Theory]
    [InlineData("holds no book", "separate", "nowhere")]
    [InlineData("daybook restore", "separate", "zookeeper://127.0.0.1:1")]
    [InlineData("nowhere", "adopt", "nowhere")]
    public async Task Wrong_place_is_refused(string expected, string command, string place)
    {
        var (code, output) = await ToolAsync("copy", command, "--book", place);
        Assert.Equal(2, code);
        Assert.Contains(expected, output, StringComparison.Ordinal);
    }

    [Theory, InlineData("adopt", false), InlineData("separate", true)]
    public async Task Copied_folder_with_timers_starts_after_the_command_that_its_error_names(string command, bool areOff)
    {
        await (await OpenAsync(_folder["original"])).DisposeAsync();
        TemporaryFolder.Copy(_folder["original"], Book);
        var refusal = await Assert.ThrowsAsync<DaybookException>(async () => await OpenAsync(Book));
        Assert.Contains($"'daybook copy {command} --book \"{Book}\"'", refusal.Message, StringComparison.Ordinal);

        Assert.Equal(0, (await ToolAsync("copy", command, "--book", Book)).Code);

        await using var book = await OpenAsync(Book);
        Assert.Equal(areOff, await book.Admin.AreSideEffectsOffAsync());

        static ValueTask<Book> OpenAsync(string folder) => new DaybookBuilder().UseEmbedded(folder).AddTimers().OpenAsync();
    }

    [Fact]
    public async Task Restore_can_leave_side_effects_on()
    {
        await AppendAsync(_folder["original"]);
        await SucceedsAsync("is complete", "backup", "--book", _folder["original"], "--to", _folder["backups"]);

        await SucceedsAsync("Restored", "restore", "--from", _folder["backups"], "--book", Book, "--side-effects-off", "false");

        await SucceedsAsync("are on.", "side-effects", "status", "--book", Book);
    }

    [Fact]
    public async Task Book_that_was_never_moved_has_nothing_to_adopt()
    {
        await AppendAsync(Book);
        var under = Directory.CreateDirectory(_folder["under"]).FullName;
        await SucceedsAsync("no offloaded ledgers to adopt", "copy", "adopt", "--book", Book, "--under", under);
    }

    [Fact]
    public async Task Verification_with_the_book_finds_a_backup_of_its_copy()
    {
        await AppendAsync(Book);
        foreach (var file in Directory.GetFiles(Book, "*", SearchOption.AllDirectories))
        {
            var copied = new FileInfo(Path.Combine(_folder["copy"], Path.GetRelativePath(Book, file)));
            copied.Directory!.Create();
            File.Copy(file, copied.FullName);
        }
        await AppendAsync(Book);
        await AppendAsync(_folder["copy"]);
        string[] verify = ["verify", "--from", _folder["backups"], "--book", Book];
        await SucceedsAsync("is complete", "backup", "--book", Book, "--to", _folder["backups"]);
        await SucceedsAsync("All checksums match", verify);

        await SucceedsAsync("is complete", "backup", "--book", _folder["copy"], "--to", _folder["backups"]);
        var (code, output) = await ToolAsync(verify);
        Assert.Equal(1, code);
        Assert.Contains("differs from the book's", Assert.Single(output.Trim().Split('\n')), StringComparison.Ordinal);
    }

    private static async Task SucceedsAsync(string expected, params string[] words)
    {
        var (code, output) = await ToolAsync(words);
        Assert.Contains(expected, output, StringComparison.Ordinal);
        Assert.Equal(0, code);
    }

    /// <returns>The id of the book.</returns>
    private static async Task<Guid> AppendAsync(string folder)
    {
        await using var book = await new DaybookBuilder().UseEmbedded(folder).OpenAsync();
        await book.Streams.AppendAsync(
            new StreamId("a/1"), ExpectedVersion.Any, new[] { new EventData("counted", "1"u8.ToArray()) }, new CommandId(Guid.NewGuid()));
        return (await book.Streams.HeadAsync()).Book;
    }
}
