using System.Runtime.InteropServices;

namespace Daybook.Files;

/// <summary>Measures the volume that holds a folder. On Windows, <see cref="DriveInfo"/> only knows drive letters: it throws for a UNC
/// path, and measures the wrong volume if one is mounted in a folder.</summary>
internal static partial class DiskSize
{
    private const int LongPath = 248;

    /// <summary>The size of the volume, and how much of it this user can still write, in bytes.</summary>
    /// <exception cref="IOException">The folder cannot be reached.</exception>
    public static (long Total, long Free) Of(string folder)
    {
        if (OperatingSystem.IsWindows())
        {
            return GetDiskFreeSpace(NativePath(Path.GetFullPath(folder)), out var free, out var total, out _) != 0 ? (total, free)
                : throw new IOException($"Could not read the free space of '{folder}': {Marshal.GetLastPInvokeErrorMessage()}");
        }
        var drive = new DriveInfo(folder);
#pragma warning disable RS0030 // on Unix it accepts any folder
        return (drive.TotalSize, drive.AvailableFreeSpace);
#pragma warning restore RS0030
    }

    /// <summary>A share needs a trailing backslash, and a long path needs a prefix.</summary>
    internal static string NativePath(string fullPath) => (fullPath.TrimEnd('\\') + '\\') switch
    {
        ({ Length: < LongPath } or ['\\', '\\', '?' or '.', '\\', ..]) and var path => path,
        ['\\', '\\', .. var share] => @"\\?\UNC\" + share,
        var path => @"\\?\" + path,
    };

    [LibraryImport("kernel32.dll", EntryPoint = "GetDiskFreeSpaceExW", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    private static partial int GetDiskFreeSpace(string folder, out long available, out long total, out long free);
}
