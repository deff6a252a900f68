namespace Daybook.Bookie.Local;

/// <summary>Finds the programs of other packages on this machine.</summary>
internal static class Installed
{
    /// <summary>The folders in which a program is found by its name.</summary>
    public static string[] Folders => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator);

    /// <summary>Ends a sentence that names a missing program with the way to install it.</summary>
    public static string Missing(string what, string package) =>
        $"{what}, which is not on this machine. On Debian and Ubuntu: apt install {package}";
}
