using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Daybook.Files;

/// <summary>Operations on Windows folders that .NET does not offer.</summary>
internal static partial class WindowsFolders
{
    private const FileOptions BackupSemantics = (FileOptions)0x02000000; // required to open a folder
    private const int FileIdInfo = 18;

    /// <summary>Makes the names in a folder durable, where the file system and the user's permissions allow that.</summary>
    public static void Sync(string path)
    {
        try
        {
            using var folder = FileRetry.Run(() => OpenIfWritable(path));
            if (folder is not null)
                RandomAccess.FlushToDisk(folder);
        }
        catch (Exception failure) when (IsUnsupported(failure) || FileRetry.IsSharingViolation(failure))
        {
            // Shares may not flush folders.
        }
    }

    /// <summary>The serial number of a folder's volume and its file id, in hexadecimal; null if the file system has no ids.</summary>
    public static string? IdOf(string path)
    {
        using var folder = FileRetry.Run(() => Open(path, FileAccess.Read));
        Span<byte> info = stackalloc byte[52];
        if (GetFileInformationByHandleEx(folder, FileIdInfo, info, 24) != 0 && Format(info[..8], info[8..24]) is { } id) // FILE_ID_INFO
            return id;
        return GetFileInformationByHandle(folder, info) != 0 ? Format(info[28..32], info[44..]) : null; // BY_HANDLE_FILE_INFORMATION
    }

    private static string? Format(ReadOnlySpan<byte> volume, ReadOnlySpan<byte> file) =>
        file.ContainsAnyExcept(byte.MinValue, byte.MaxValue) ? $"{Convert.ToHexString(volume)}-{Convert.ToHexString(file)}" : null;

    /// <summary>The numbers are ERROR_INVALID_FUNCTION, ERROR_INVALID_HANDLE, ERROR_NOT_SUPPORTED and ERROR_INVALID_PARAMETER.</summary>
    private static bool IsUnsupported(Exception failure) =>
        failure is UnauthorizedAccessException || (failure is IOException && (failure.HResult & 0xFFFF) is 1 or 6 or 50 or 87);

    /// <summary>The parent of a data folder is often not writable, which is not worth a retry.</summary>
    private static SafeFileHandle? OpenIfWritable(string path)
    {
        try
        {
            return Open(path, FileAccess.Write);
        }
        catch (UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static SafeFileHandle Open(string path, FileAccess access) =>
        File.OpenHandle(path, FileMode.Open, access, FileShare.ReadWrite | FileShare.Delete, BackupSemantics);

    [LibraryImport("kernel32.dll")]
    private static partial int GetFileInformationByHandleEx(SafeFileHandle file, int kind, Span<byte> info, int length);

    [LibraryImport("kernel32.dll")]
    private static partial int GetFileInformationByHandle(SafeFileHandle file, Span<byte> info);
}
