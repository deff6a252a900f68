using System.Globalization;
using System.Text;
using Daybook.Coordination;
using Daybook.Embedded.Files;
using Daybook.Embedded.Sqlite;
using Daybook.Files;

namespace Daybook.Embedded.Coordination;

/// <summary>
/// Tells a folder from its copies. On Windows, releases up to 0.3.0 used only the creation time, which a copy can keep. Under-stores have
/// that identity, so the original keeps it, and the file ORIGIN records which folder is the original (docs/internals/ledger-format.md).
/// </summary>
internal static class FolderIdentity
{
    private const string Kind = "daybook-origin";

    public static string Of(DataFolder folder) => OperatingSystem.IsWindows()
        ? OnWindows(folder, WindowsFolders.IdOf(folder.Path), Directory.GetCreationTimeUtc(folder.Path).Ticks)
        : Inodes.Identify(folder.Path);

    /// <summary>A renamed folder keeps its identity. Some file systems of containers give a folder another inode at each mount, so its
    /// path with its time of creation counts too.</summary>
    /// <param name="path">The folder of the records, which is in that of the book.</param>
    /// <param name="identity">The result of <see cref="Of"/>.</param>
    public static StoragePlace PlaceOf(string path, string identity)
    {
        var book = Path.GetDirectoryName(Path.TrimEndingDirectorySeparator(path)) ?? path;
        return new([identity, $"{path} {identity.Split(' ')[^1]}"], $"\"{book}\"",
            $"FolderCopy.AdoptAsync(@\"{book}\")", $"FolderCopy.SeparateAsync(@\"{book}\")");
    }

    /// <param name="folder">The folder.</param>
    /// <param name="id">Its volume and file id; null if the file system has none.</param>
    /// <param name="createdTicks">Its creation time.</param>
    internal static string OnWindows(DataFolder folder, string? id, long createdTicks)
    {
        var (path, created) = (Path.Combine(folder.Path, "ORIGIN"), createdTicks.ToString(CultureInfo.InvariantCulture));
        id ??= "none";
        if (folder.Files.Exists(path))
        {
            var words = Encoding.ASCII.GetString(SmallFiles.ReadAll(folder.Files, path)).Split(' ', '\n');
            if (words is not [Kind, "1", var originalId, var originalCreated, ""] || (originalId != id && originalCreated == created))
                return $"{id} {created}"; // also if the file is damaged: a copy deletes nothing
            if (originalId == id && id != "none")
                return $" {originalCreated}";
        }
        SmallFiles.Replace(folder.Files, path, Encoding.ASCII.GetBytes($"{Kind} 1 {id} {created}\n"));
        return $" {created}";
    }
}
