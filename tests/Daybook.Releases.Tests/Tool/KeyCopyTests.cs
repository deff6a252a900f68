using Daybook.Embedded.Subjects;
using Daybook.Releases.Tests.Support;
using Microsoft.Data.Sqlite;

namespace Daybook.Releases.Tests.Tool;

public sealed class KeyCopyTests
{
    public static TheoryData<string, string> Books => Fixture.Of("features");

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Copying_keys_does_not_write_their_file(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await AssertCopiesAsync(fixture.Sample.BookFolder, fixture["copy.db"]);
    }

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Copying_keys_after_a_crash_gives_the_committed_keys_and_does_not_roll_their_file_back(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        var (file, crashed) = (Path.Combine(fixture.Sample.BookFolder, "subject-keys.db"), Directory.CreateDirectory(fixture["crashed"]));
        await using (var connection = new SqliteConnection($"Data Source={file};Pooling=false"))
        {
            await connection.OpenAsync();
            await using var spill = new SqliteCommand(
                "PRAGMA cache_size = 1; BEGIN; UPDATE subject_keys SET key = zeroblob(200000)", connection);
            await spill.ExecuteNonQueryAsync();
            File.Copy(file, Path.Combine(crashed.FullName, "subject-keys.db"));
            File.Copy($"{file}-journal", Path.Combine(crashed.FullName, "subject-keys.db-journal"));
        }
        await AssertCopiesAsync(crashed.FullName, fixture["copy.db"]);
        Assert.Equal(await KeysAsync(file), await KeysAsync(fixture["copy.db"]));
    }

    private static async Task AssertCopiesAsync(string folder, string copy)
    {
        var before = FolderImage.Of(folder);
        await InProcessTool.RunAsync(["keys", "copy", "--from", Path.Combine(folder, "subject-keys.db"), "--to", copy]);
        SampleAssert.Same(before, FolderImage.Of(folder));
        Assert.Equal(2, (await KeysAsync(copy)).Count);
    }

    private static async Task<List<string>> KeysAsync(string file) =>
        [.. (await new SqliteSubjectKeyStore(file).ListAsync("")).Select(key => $"{key.Subject} {Convert.ToHexString(key.Key.Span)}")];
}
