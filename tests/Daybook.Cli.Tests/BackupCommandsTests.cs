using System.Text.Json;
using Daybook.Embedded;
using Daybook.Servers;
using Daybook.Tiering;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Cli.Tests;

[Slow]
public sealed class BackupCommandsTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Book_that_was_lost_comes_back()
    {
        await FillAsync("book", 100);
        Assert.Contains("is complete", await ExpectAsync(0, "backup", "--book", _folder["book"], "--to", _folder["backups"]),
            StringComparison.Ordinal);
        Assert.Contains("All checksums match.", await ExpectAsync(0, "verify", "--book", _folder["book"]), StringComparison.Ordinal);
        Directory.Delete(_folder["book"], recursive: true);
        Assert.Contains("ends at position", await ExpectAsync(0, "restore", "--from", _folder["backups"], "--book", _folder["book"]),
            StringComparison.Ordinal);
        Assert.Equal(100, await CountAsync("book"));
        Assert.Contains("a book already", await ExpectAsync(2, "restore", "--from", _folder["backups"], "--book", _folder["book"]),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Backups_are_listed_restored_at_a_place_cloned_and_dropped()
    {
        await FillAsync("book", 100);
        await ExpectAsync(0, "backup", "--book", _folder["book"], "--to", _folder["backups"]);
        var time = DateTimeOffset.UtcNow;
        await FillAsync("book", 50);
        await ExpectAsync(0, "backup", "--book", _folder["book"], "--to", _folder["backups"]);
        var listed = (await ExpectAsync(0, "backups", "list", "--from", _folder["backups"])).Split(Environment.NewLine,
            StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(2, listed.Length);
        Assert.Equal(listed, JsonDocument.Parse(await ExpectAsync(0, "backups", "list", "--from", _folder["backups"], "--json")).RootElement
            .EnumerateArray().Select(each => $"{each.GetProperty("name")}  {each.GetProperty("position")}"));
        await ExpectAsync(0, "restore", "--from", _folder["backups"], "--book", _folder["then"], "--at", $"{time:O}");
        Assert.Equal(100, await CountAsync("then"));
        await ExpectAsync(0, "restore", "--from", _folder["backups"], "--book", _folder["there"], "--at", listed[0].Split(' ')[^1].Trim());
        Assert.Equal(100, await CountAsync("there"));
        await ExpectAsync(0, "restore", "--from", _folder["backups"], "--book", _folder["clone"], "--clone");
        Assert.Equal(150, await CountAsync("clone", _folder["backups"]));
        await ExpectAsync(0, "backups", "drop", "--from", _folder["backups"], listed[0].Split(' ')[0]);
        Assert.Single((await ExpectAsync(0, "backups", "list", "--from", _folder["backups"])).Split('\n',
            StringSplitOptions.RemoveEmptyEntries));
        Assert.Equal(150, await CountAsync("clone", _folder["backups"]));
    }

    [Fact]
    public async Task Restore_that_would_undo_a_removal_is_refused_unless_it_is_asked_for()
    {
        await FillAsync("book", 20);
        var time = DateTimeOffset.UtcNow;
        var backups = Under.Folder(_folder["backups"]);
        Backup earlier, later;
        await using (var book = await Book("book").OpenAsync())
        {
            earlier = await book.Admin.BackUpAsync(backups);
            await book.Admin.DeleteAggregatesAsync([(await book.Streams.ReadAllAsync().FirstAsync()).Recorded.Stream]);
            later = await book.Admin.BackUpAsync(backups);
            await book.Admin.BackUpAsync(backups);
        }

        Assert.Contains("--undo-removals", await RestoreAsync(2, "undone", "--backup", earlier.Name), StringComparison.Ordinal);
        Assert.Contains("--undo-removals", await RestoreAsync(2, "undone", "--at", $"{time:O}"), StringComparison.Ordinal);
        await RestoreAsync(0, "kept", "--backup", later.Name, "--at", $"{time:O}");
        await RestoreAsync(0, "undone", "--backup", earlier.Name, "--undo-removals");

        Assert.Equal((18, 20), (await CountAsync("kept"), await CountAsync("undone")));

        Task<string> RestoreAsync(int code, string book, params string[] words) =>
            ExpectAsync(code, ["restore", "--from", _folder["backups"], "--book", _folder[book], .. words]);
    }

    [Fact]
    public async Task Damage_is_found_in_backups_and_in_books()
    {
        await FillAsync("book", 1000);
        await ExpectAsync(0, "backup", "--book", _folder["book"], "--to", _folder["backups"]);
        var copied = Directory.GetFiles(_folder["backups"], "*+0").MaxBy(file => new FileInfo(file).Length)!;
        Damage(copied, 10_000);
        var found = await ExpectAsync(1, "verify", "--from", _folder["backups"]);
        Assert.Contains(Path.GetFileName(copied).Replace('+', '/'), found, StringComparison.Ordinal);
        Assert.Contains("back up again", found, StringComparison.Ordinal);
        Damage(Directory.GetFiles(_folder["book/ledgers/segments"]).Order().First(), 20_000);
        Assert.NotEqual(0, (await ToolAsync("verify", "--book", _folder["book"])).Code);
    }

    [Theory]
    [InlineData("holds no book", "backup", "--book", "nothing", "--to", "backups")]
    [InlineData("would be lost with it", "backup", "--book", "book", "--to", "book")]
    [InlineData("holds no book", "verify", "--book", "nothing")]
    [InlineData("does not exist", "verify", "--from", "nothing")]
    [InlineData("does not exist", "restore", "--from", "nothing", "--book", "book")]
    [InlineData("Specify either a book with --book", "verify")]
    public async Task Folder_that_was_mistyped_is_an_error_and_is_not_made(string error, params string[] words)
    {
        Assert.Contains(error,
            await ExpectAsync(2, [.. words.Select(word => word is "nothing" or "backups" or "book" ? _folder[word] : word)]),
            StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    [Theory]
    [InlineData("neither a time nor a position", "restore", "--book", "book", "--at", "yesterday")]
    [InlineData("'daybook backups list'", "restore", "--book", "book", "--backup", "yesterday")]
    [InlineData("'daybook backups list'", "backups", "drop", "yesterday")]
    [InlineData("'daybook backups list'", "verify", "--backup", "yesterday")]
    public async Task Backup_that_is_not_there_is_an_error_that_names_where_to_look(string error, params string[] words)
    {
        Directory.CreateDirectory(_folder["backups"]);
        Assert.Contains(error,
            await ExpectAsync(2, [.. words.Select(word => word == "book" ? _folder[word] : word), "--from", _folder["backups"]]),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("backups", "list")]
    [InlineData("verify")]
    public async Task Location_without_backups_is_reported(params string[] words) =>
        Assert.Equal("No backups found.", (await ExpectAsync(0, [.. words, "--from", _folder.Path])).Trim());

    private static void Damage(string file, int at)
    {
        using var stream = File.Open(file, FileMode.Open, FileAccess.ReadWrite);
        stream.Position = at;
        var was = stream.ReadByte();
        stream.Position = at;
        stream.WriteByte((byte)~was);
    }

    private static async Task<string> ExpectAsync(int code, params string[] words)
    {
        var (returned, output) = await ToolAsync(words);
        Assert.True(returned == code, output);
        return output;
    }

    private DaybookBuilder Book(string name) => new DaybookBuilder().UseEmbedded(_folder[name]).AddTestHandlers()
        .Configure(o => o.Partitions = 2);

    private async Task FillAsync(string name, int count)
    {
        await using var book = await Book(name).OpenAsync();
        for (var i = 0; i < count; i++)
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Count($"c{i % 10}", 1), new CommandId(Guid.NewGuid())));
    }

    private async Task<int> CountAsync(string name, string? under = null)
    {
        var builder = Book(name);
        if (under is not null)
            builder.WithTiers(t => t.Offload(Under.Folder(under)));
        await using var book = await builder.OpenAsync();
        return await book.Streams.ReadAllAsync().CountAsync();
    }
}
