using Daybook.Files;
using Daybook.Testing.Faults;

namespace Daybook.Testing.Tests.Faults;

public sealed class WindowsRulesTests
{
    private readonly SimulatedFileSystem _files = new();

    public WindowsRulesTests()
    {
        Create("d/old");
        Create("d/new");
    }

    [Fact]
    public void File_is_replaced_or_deleted_only_when_all_its_handles_are_gone()
    {
        using var reader = _files.OpenRead("d/old");
        _files.OpenRead("d/old").Dispose();

        Assert.Throws<UnauthorizedAccessException>(() => _files.Rename("d/new", "d/old"));
        Assert.Equal(FileRetry.SharingViolation, Assert.Throws<IOException>(() => _files.Delete("d/old")).HResult);

        _files.Kill();
        _files.Rename("d/new", "d/old");
        Assert.Equal(["old"], _files.List("d"));
    }

    [Theory]
    [InlineData("d/nul"), InlineData("d/Com1.log"), InlineData("aux/a"), InlineData("d/a."), InlineData("d/a ")]
    [InlineData("d/12:30"), InlineData("d/a?"), InlineData("d/OLD")]
    public void Name_is_refused_unless_the_rules_are_off(string path)
    {
        Assert.Throws<IOException>(() => Create(path));
        Assert.Throws<IOException>(() => _files.Rename("d/new", path));

        _files.Faults.WindowsRules = false;
        Create(path);
        Assert.True(_files.Exists(path));
    }

    [Fact]
    public void Sharing_violation_fails_a_caller_that_does_not_retry()
    {
        _files.Faults.SharingViolationRate = 1;

        Assert.Throws<UnauthorizedAccessException>(() => _files.Rename("d/new", "d/old"));
        Assert.Throws<IOException>(() => _files.OpenRead("d/old"));

        _files.RenameWithRetry("d/new", "d/old");
        _files.DeleteWithRetry("d/old");
        Assert.Empty(_files.List("d"));
    }

    private void Create(string path) => _files.Open(path, create: true).Dispose();
}
