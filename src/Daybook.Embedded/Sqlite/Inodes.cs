using System.Globalization;
using System.Runtime.InteropServices;

namespace Daybook.Embedded.Sqlite;

/// <summary>Looks up the inode of a file without opening it.</summary>
internal static unsafe partial class Inodes
{
    private const int StatusWords = 32; // struct statx has 256 bytes, and struct stat at most 224

    // In struct stat, the inode is the second word on 64-bit Linux, macOS and FreeBSD.
    private const int StatWord = 1;
    private const int StatxWord = 4;
    private const int BirthWord = 10; // the seconds of stx_btime
    private const int CurrentDirectory = -100; // AT_FDCWD
    private const uint WantsInode = 0x100; // STATX_INO
    private const uint WantsBirth = 0x800; // STATX_BTIME

    private static readonly bool s_isIntelMac = OperatingSystem.IsMacOS() && RuntimeInformation.ProcessArchitecture == Architecture.X64;

    private static bool s_hasStat =
        Environment.Is64BitProcess && (OperatingSystem.IsLinux() || OperatingSystem.IsMacOS() || OperatingSystem.IsFreeBSD());

    private static bool s_hasStatx = OperatingSystem.IsLinux();

    /// <returns>The inode; 0 where the system does not report it; null if there is no such file.</returns>
    internal static ulong? Of(string file) => ByStat(file) ?? ByStatx(file) ?? (File.Exists(file) ? 0UL : null);

    /// <summary>What a Unix folder keeps when it is renamed, and a copy of it does not get: its inode and its time of creation.</summary>
    internal static string Identify(string folder)
    {
        if (!OperatingSystem.IsLinux())
            return string.Create(CultureInfo.InvariantCulture, $"{Of(folder)} {Directory.GetCreationTimeUtc(folder).Ticks}");
        var status = stackalloc ulong[StatusWords];
        try
        {
            // .NET does not read the time of creation on Linux. It reports a time that changes with the folder's content.
            if (Statx(CurrentDirectory, folder, 0, WantsInode | WantsBirth, status) == 0 && (*(uint*)status & WantsBirth) != 0)
                return string.Create(CultureInfo.InvariantCulture, $"{status[StatxWord]} {status[BirthWord]}");
        }
        catch (EntryPointNotFoundException)
        {
            s_hasStatx = false;
        }
        return string.Create(CultureInfo.InvariantCulture, $"{Of(folder)} 0");
    }

    private static ulong? ByStat(string file)
    {
        var status = stackalloc ulong[StatusWords];
        try
        {
            return s_hasStat && (s_isIntelMac ? StatOnIntelMac(file, status) : Stat(file, status)) == 0 ? status[StatWord] : null;
        }
        catch (EntryPointNotFoundException) // glibc before 2.33
        {
            s_hasStat = false;
            return null;
        }
    }

    private static ulong? ByStatx(string file)
    {
        var status = stackalloc ulong[StatusWords];
        try
        {
            return s_hasStatx && Statx(CurrentDirectory, file, 0, WantsInode, status) == 0 ? status[StatxWord] : null;
        }
        catch (EntryPointNotFoundException)
        {
            s_hasStatx = false;
            return null;
        }
    }

    [LibraryImport("libc", EntryPoint = "stat", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Stat(string path, ulong* status);

    /// <summary>There, <c>stat</c> has an older layout with 32-bit inodes.</summary>
    [LibraryImport("libc", EntryPoint = "stat$INODE64", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int StatOnIntelMac(string path, ulong* status);

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Statx(int directory, string path, int flags, uint mask, ulong* status);
}
