using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Daybook.Embedded.Coordination;
using Daybook.Embedded.Sqlite;
using Daybook.Embedded.Store;
using Daybook.Embedded.Tests.Support;
using Daybook.Files;
using Daybook.Testing.Time;
using Microsoft.Win32.SafeHandles;

namespace Daybook.Embedded.Tests.Files;

public sealed class FolderLockTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly PhysicalFileSystem _files = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Folder_that_this_process_holds_is_refused_with_what_to_dispose_and_can_be_waited_for()
    {
        using (_files.Lock(_folder["LOCK"]))
        {
            var refused = Assert.Throws<DaybookException>(() => _files.Lock(_folder["LOCK"]));
            Assert.Equal(ErrorCode.AlreadyInUse, refused.Code);
            Assert.True(refused.IsTransient);
            Assert.Contains("already open in this process", refused.Message, StringComparison.Ordinal);
            Assert.Contains("Dispose the other book", refused.Message, StringComparison.Ordinal);
        }
        _files.Lock(_folder["LOCK"]).Dispose();
    }

    /// <summary>Between fork and exec a child has copies of all descriptors, also of those that its parent closes meanwhile.</summary>
    [SkippableFact]
    public void Folder_is_free_once_it_is_let_go_although_a_child_still_has_the_descriptors()
    {
        Skip.IfNot(OperatingSystem.IsLinux(), "Only Linux lists the descriptors of a process in /proc.");
        var held = _files.Lock(_folder["LOCK"]);
        var folder = _folder.Path.TrimEnd(Path.DirectorySeparatorChar);
        var copies = Directory.GetFileSystemEntries("/proc/self/fd")
            .Where(file => new FileInfo(file).LinkTarget?.StartsWith(folder, StringComparison.Ordinal) == true)
            .Select(file => new SafeFileHandle(Duplicate(int.Parse(Path.GetFileName(file), CultureInfo.InvariantCulture)),
                ownsHandle: true)).ToList();
        Assert.InRange(copies.Count, 2, int.MaxValue);
        held.Dispose();
        _files.Lock(_folder["LOCK"]).Dispose();
        copies.ForEach(copy => copy.Dispose());
    }

    [DllImport("libc", EntryPoint = "dup"), DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Duplicate(int descriptor);

    [Fact, Integration]
    public async Task F1_processes_with_the_locks_of_dotnet_switched_off_are_refused_all_the_same()
    {
        using var owner = StartWithoutLocks();
        Assert.NotNull(await owner.StandardOutput.ReadLineAsync());
        using var other = StartWithoutLocks();
        Assert.Contains($"in use by another process (id {owner.Id})", await other.StandardError.ReadToEndAsync(), StringComparison.Ordinal);
        await other.WaitForExitAsync();
        Assert.NotEqual(0, other.ExitCode);
        Assert.Equal(ErrorCode.AlreadyInUse,
            (await Assert.ThrowsAsync<DaybookException>(async () => await EmbeddedLedgerStore.OpenAsync(_folder["ledgers"]))).Code);
        owner.Kill();
        await owner.WaitForExitAsync();
        await using var later = await EmbeddedLedgerStore.OpenAsync(_folder["ledgers"]);
    }

    /// <summary>Appends to ledgers in the folder for ever.</summary>
    private Process StartWithoutLocks() => Process.Start(
        new ProcessStartInfo("dotnet", ["exec", Path.Combine(AppContext.BaseDirectory, "Daybook.Embedded.Crash.dll"), _folder["ledgers"]])
        {
            RedirectStandardOutput = true, RedirectStandardError = true, Environment = { ["DOTNET_SYSTEM_IO_DISABLEFILELOCKING"] = "1" },
        })!;

    [SkippableFact]
    public void Lock_whose_file_was_removed_still_keeps_others_out()
    {
        Skip.If(OperatingSystem.IsWindows(), "Windows does not remove a file that is open.");
        using var held = _files.Lock(_folder["LOCK"]);
        File.Delete(_folder["LOCK"]);
        Assert.Equal(ErrorCode.AlreadyInUse, Assert.Throws<DaybookException>(() => _files.Lock(_folder["LOCK"])).Code);
        Assert.True(held.IsHeld);
    }

    [SkippableFact]
    public void Owner_on_a_shared_file_system_notices_another_that_wrote_itself_into_the_lock()
    {
        Skip.If(OperatingSystem.IsWindows(), "Windows does not let others write to a locked file.");
        using var held = PhysicalFolderLock.Take(_folder["LOCK"], isLocal: false);
        Assert.True(held.IsHeld);
        using (var other = new SafeFileHandle(NativeMethods.OpenUnlocked(_folder["LOCK"]), ownsHandle: true))
            RandomAccess.Write(other, "    123456"u8, 0);
        Assert.False(held.IsHeld);
    }

    [SkippableTheory]
    [InlineData("moved")]
    [InlineData("moved with the folder around it")]
    [InlineData("deleted")]
    public void Owner_notices_within_a_second_that_its_folder_is_gone(string what)
    {
        Skip.IfNot(OperatingSystem.IsLinux(), "Only Linux reports where an open folder is.");
        var data = Directory.CreateDirectory(_folder["outer/data"]).FullName;
        var time = new ManualTime();
        using var held = PhysicalFolderLock.Take(Path.Combine(data, "LOCK"), isLocal: true, time);
        time.Advance(FolderPlace.LookEvery);
        Assert.True(held.IsHeld);
        if (what == "deleted")
            Directory.Delete(data, recursive: true);
        else
            Directory.Move(what == "moved" ? data : _folder["outer"], _folder["elsewhere"]);
        Directory.CreateDirectory(data);
        time.Advance(FolderPlace.LookEvery);
        Assert.False(held.IsHeld);
    }

    [Fact]
    public async Task F1_of_two_owners_of_a_folder_without_locks_only_the_later_acknowledges()
    {
        await using var simulated = new SimulatedStore();
        simulated.Files.Faults.IgnoreLocks = true;
        var stale = simulated.Store;
        var writer = await stale.CreateAsync();
        await SimulatedStore.AppendAsync(writer, 3);
        await using var later = EmbeddedLedgerStore.Open(SimulatedStore.Folder, simulated.Options, simulated.Files);
        await Assert.ThrowsAsync<InDoubtException>(() => writer.AppendAsync(new byte[10]));
        Assert.Equal(ErrorCode.StoreFailed, (await Assert.ThrowsAsync<DaybookException>(async () => await stale.CreateAsync())).Code);
        await SimulatedStore.AppendAsync(await later.CreateAsync(), 3);
    }

    [Fact]
    public async Task F1_of_two_coordinators_of_a_folder_without_locks_only_the_later_writes()
    {
        await using var simulated = new SimulatedStore();
        simulated.Files.Faults.IgnoreLocks = true;
        await using var stale = await LocalCoordinator.OpenAsync("records", simulated.Files);
        await stale.CreateAsync("a", new byte[1]);
        await using var later = await LocalCoordinator.OpenAsync("records", simulated.Files);
        await Assert.ThrowsAsync<InDoubtException>(async () => await stale.CreateAsync("b", new byte[1]));
        Assert.Null(await later.ReadAsync("b"));
        await later.CreateAsync("c", new byte[1]);
    }

    [SkippableFact]
    [UnsupportedOSPlatform("windows")]
    public async Task Folders_are_open_to_their_owner_only()
    {
        Skip.If(OperatingSystem.IsWindows(), "Windows has no Unix file modes.");
        await using (await EmbeddedLedgerStore.OpenAsync(_folder["data/ledgers"]))
        await using (await LocalCoordinator.OpenAsync(_folder["data/coordination"]))
        await using (var read = new SqliteProjections(new SqliteProjectionOptions { Path = _folder["read/models.db"] }))
            await read.OpenAsync();
        foreach (var made in new[] { "data", "data/ledgers", "data/ledgers/segments", "data/coordination", "read" })
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute, File.GetUnixFileMode(_folder[made]));
    }
}
