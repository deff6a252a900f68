namespace Daybook.Bookie.Local;

/// <summary>A PostgreSQL server for the book or its read models, if this machine has its programs.</summary>
internal static class PostgresProgram
{
    private const string Packages = "/usr/lib/postgresql"; // Debian keeps the programs off PATH
    private const string Nobody = "65534";

    /// <summary>Makes a database and serves it.</summary>
    private const string Script = """
        "$1/initdb" -D "$2" -U postgres --auth=trust --encoding=UTF8 --locale=C --no-sync --no-instructions >/dev/null &&
        exec "$1/postgres" -D "$2" -p "$3" -c listen_addresses=127.0.0.1 -c unix_socket_directories= -c max_connections=200 -c fsync=$4
        """;

    /// <summary>PostgreSQL refuses root.</summary>
    private static readonly string[] s_user = Environment.UserName == "root"
        ? [ChildProcess.Setpriv, $"--reuid={Nobody}", $"--regid={Nobody}", "--clear-groups", "--pdeathsig", "KILL", "--"]
        : [];

    /// <summary>The folder of the programs; null where they are missing.</summary>
    public static string? Find() => Installed.Folders
        .Concat(Directory.Exists(Packages) ? Directory.GetDirectories(Packages).Select(version => Path.Combine(version, "bin")) : [])
        .FirstOrDefault(folder => File.Exists(Path.Combine(folder, "initdb")));

    /// <summary>Starts the server.</summary>
    /// <param name="programs">Their folder.</param>
    /// <param name="folder">Gets a subfolder of data.</param>
    /// <param name="port">Where it listens.</param>
    /// <param name="fsync">Whether commits reach the disk. A book requires that; read models do not.</param>
    /// <param name="onLine">Receives its log.</param>
    public static Task<ChildProcess> StartAsync(string programs, string folder, int port, bool fsync, Action<string> onLine)
    {
        var own = Directory.CreateDirectory(Path.Combine(folder, "postgres"));
        if (s_user.Length > 0 && !OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(folder, File.GetUnixFileMode(folder) | UnixFileMode.OtherExecute);
            File.SetUnixFileMode(own.FullName, File.GetUnixFileMode(own.FullName) | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute);
        }
        string[] command =
            [.. s_user, "/bin/sh", "-c", Script, "sh", programs, Path.Combine(own.FullName, "data"), $"{port}", fsync ? "on" : "off"];
        return ChildProcess.StartAsync(command[0], command[1..], onLine);
    }
}
