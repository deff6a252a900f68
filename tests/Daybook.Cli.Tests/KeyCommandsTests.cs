using Daybook.Embedded.Subjects;
using Daybook.Servers;
using Daybook.Subjects;

namespace Daybook.Cli.Tests;

public sealed class KeyCommandsTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Keys_are_copied_to_another_file()
    {
        await new SqliteSubjectKeyStore(_folder["subject-keys.db"]).AddAsync([new SubjectKey("customer/17", new byte[] { 1, 2, 3 })]);
        var (code, output) = await ToolAsync("--from", _folder["subject-keys.db"], "--to", _folder["safe/keys.db"]);
        Assert.Equal((0, "The keys of 1 data subjects were copied, including the records of erased keys."), (code, output.Trim()));
        Assert.Equal(new byte[] { 1, 2, 3 },
            Assert.Single(await new SqliteSubjectKeyStore(_folder["safe/keys.db"]).FindAsync(["customer/17"])).Key.ToArray());
    }

    [Fact]
    public async Task File_that_was_mistyped_is_an_error_and_nothing_is_made()
    {
        var (code, output) = await ToolAsync("--from", _folder["keys.db"], "--to", _folder["copy.db"]);
        Assert.Equal(2, code);
        Assert.Contains("does not exist", output, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    private static Task<(int Code, string Output)> ToolAsync(params string[] words) => InProcessTool.ToolAsync(["keys", "copy", .. words]);
}
