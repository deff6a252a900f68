using System.Collections.Concurrent;

namespace Daybook.Servers.Postgres;

/// <summary>Creates data folders by copying one that <c>initdb</c> has made for this process, which is several times quicker.</summary>
internal static class EmptyCluster
{
    private static readonly ConcurrentDictionary<int, Lazy<Task<string>>> s_originals = [];

    public static async Task CreateAsync(int version, string data)
    {
        var original = await s_originals.GetOrAdd(version, _ => new(() => InitializeAsync(version))).Value;
        await Unprivileged.RunAsync("cp", ["-a", original, data]);

        // Books tell servers apart by the system identifier, the first field of the control file.
        // pg_resetwal then writes the file's checksum, and a WAL segment with the new identifier.
        using (var control = File.OpenHandle(Path.Combine(data, "global", "pg_control"), access: FileAccess.Write))
            RandomAccess.Write(control, BitConverter.GetBytes(Random.Shared.NextInt64()), fileOffset: 0);
        await Unprivileged.RunAsync(await PostgresBinaries.RequireAsync("pg_resetwal", version), ["--force", data]);
    }

    private static async Task<string> InitializeAsync(int version)
    {
        var folder = new TemporaryFolder();
        AppDomain.CurrentDomain.ProcessExit += (_, _) => folder.Dispose();
        await Unprivileged.GiveAsync(folder.Path);
        await Unprivileged.RunAsync(await PostgresBinaries.RequireAsync("initdb", version),
            ["-D", folder["data"], "-U", "postgres", "--auth=trust", "--encoding=UTF8", "--locale=C.UTF-8", "--no-sync"]);
        return folder["data"];
    }
}
