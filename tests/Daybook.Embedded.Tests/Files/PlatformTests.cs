using System.Text;
using Daybook.Embedded.Coordination;
using Daybook.Embedded.Files;
using Daybook.Files;
using Daybook.Testing.Faults;

namespace Daybook.Embedded.Tests.Files;

public sealed class PlatformTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void File_in_use_is_retried_for_two_seconds_and_other_errors_are_not()
    {
        Assert.InRange(Waited(new IOException("in use", FileRetry.SharingViolation)), 2_000, 2_100);
        Assert.InRange(Waited(new UnauthorizedAccessException()), 2_000, 2_100);
        Assert.Equal(0, Waited(new UnauthorizedAccessException("denied", new IOException("EACCES", 13))));
        Assert.Equal(0, Waited(new FileNotFoundException()));

        static int Waited(Exception failure)
        {
            var waited = 0;
            Assert.Same(failure, Record.Exception(() => FileRetry.Run<int>(() => throw failure, pause => waited += pause)));
            return waited;
        }
    }

    [Fact]
    public void Space_is_filled_with_zeros_where_it_cannot_be_reserved()
    {
        var path = _folder["file"];
        File.WriteAllBytes(path, [1, 2, 3]);
        var handle = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite);

        using (var file = new PhysicalFile(handle, path) { Reserve = (_, _) => PhysicalFile.NotSupported })
            file.Allocate(100_003);

        Assert.Equal([1, 2, 3, .. new byte[100_000]], File.ReadAllBytes(path));
    }

    [Fact]
    public void Free_space_is_read_for_a_path_that_has_no_drive_letter_as_its_root()
    {
        var (total, free) = DiskSize.Of(OperatingSystem.IsWindows() ? @"\\?\" + _folder.Path : _folder.Path);

        Assert.InRange(free, 1, total);
    }

    [Fact]
    public void Shares_and_long_paths_get_the_form_that_Windows_needs()
    {
        var name = new string('a', 250);

        Assert.Equal(@"\\server\share\", DiskSize.NativePath(@"\\server\share"));
        Assert.Equal($@"\\?\UNC\server\{name}\", DiskSize.NativePath($@"\\server\{name}"));
        Assert.Equal($@"\\?\C:\{name}\", DiskSize.NativePath($@"C:\{name}\"));
        Assert.Equal($@"\\?\C:\{name}\", DiskSize.NativePath($@"\\?\C:\{name}"));
    }

    [Fact]
    public void Windows_folder_keeps_the_identity_of_earlier_releases_and_its_copies_get_others()
    {
        var files = new SimulatedFileSystem();
        using var folder = DataFolder.Open(files, "records", "coordination", 1);

        Assert.Equal(" 638", FolderIdentity.OnWindows(folder, "0A-01", 638));
        Assert.Equal("daybook-origin 1 0A-01 638\n", Encoding.ASCII.GetString(SmallFiles.ReadAll(files, "records/ORIGIN")));
        Assert.Equal("0A-02 638", FolderIdentity.OnWindows(folder, "0A-02", 638)); // a copy that kept the time
        Assert.Equal("none 638", FolderIdentity.OnWindows(folder, null, 638));
        Assert.Equal(" 638", FolderIdentity.OnWindows(folder, "0A-01", 638));
        Assert.Equal(" 700", FolderIdentity.OnWindows(folder, "0A-03", 700)); // an ordinary copy
        Assert.Equal("0B-03 700", FolderIdentity.OnWindows(folder, "0B-03", 700)); // and a copy of that
        files.FlipBit("records/ORIGIN", 0);
        Assert.Equal("0A-03 700", FolderIdentity.OnWindows(folder, "0A-03", 700));
    }

    [Fact]
    public void Real_folder_keeps_its_identity_when_it_is_renamed_but_not_when_it_is_copied()
    {
        var original = Identify("first");
        Directory.Move(_folder["first"], _folder["renamed"]);
        var copy = Directory.CreateDirectory(_folder["copy"]);
        foreach (var file in Directory.GetFiles(_folder["renamed"]))
            File.Copy(file, Path.Combine(copy.FullName, Path.GetFileName(file)));
        copy.CreationTimeUtc = Directory.GetCreationTimeUtc(_folder["renamed"]);

        Assert.Equal(original, Identify("renamed"));
        Assert.NotEqual(original, Identify("copy"));

        string Identify(string name)
        {
            using var folder = DataFolder.Open(new Daybook.Files.PhysicalFileSystem(), _folder[name], "coordination", 1);
            return FolderIdentity.Of(folder);
        }
    }
}
