using System.Security.Cryptography;

namespace Daybook.Releases.Tests.Support;

internal static class FolderImage
{
    /// <summary>A line for each folder and file below a folder, with a file's hash and the time of its last write.</summary>
    public static string[] Of(string folder) =>
    [
        .. Directory.GetFileSystemEntries(folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Select(path => File.Exists(path) ? $"{path} {Hash(path)} {File.GetLastWriteTimeUtc(path):O}" : path),
    ];

    private static string Hash(string path)
    {
        using var file = File.OpenRead(path);
        return Convert.ToHexString(SHA256.HashData(file));
    }
}
