namespace Daybook.Files;

/// <summary>File names that have a special meaning on some operating system.</summary>
internal static class FileNames
{
    /// <summary>Whether Windows rejects a name, changes it, or takes it for a device or an alternate data stream.</summary>
    public static bool IsReservedOnWindows(string name) =>
        name is [.., '.' or ' '] || name.Any(c => c is < ' ' or '<' or '>' or ':' or '"' or '/' or '\\' or '|' or '?' or '*')
        || IsDevice(name.Split('.')[0].TrimEnd(' ').ToUpperInvariant());

    /// <summary>Whether Finder, Explorer or an NFS client creates files of this name in other programs' folders.</summary>
    public static bool IsSystemFile(string name) =>
        name.ToUpperInvariant() is ".DS_STORE" or "THUMBS.DB" or "DESKTOP.INI" or ['.', '_', ..] or ['.', 'N', 'F', 'S', ..];

    private static bool IsDevice(string stem) => stem is "CON" or "PRN" or "AUX" or "NUL"
        || (stem is [_, _, _, (>= '1' and <= '9') or '¹' or '²' or '³'] && stem[..3] is "COM" or "LPT");
}
