namespace Daybook.Bookie.Local;

/// <summary>The ZooKeeper server of the Debian package <c>zookeeper</c>.</summary>
internal static class ZooKeeperProgram
{
    public const string Java = "java";

    private const string Jars = "/usr/share/java";
    private static readonly string s_jar = Path.Combine(Jars, "zookeeper.jar");

    /// <summary>What the server needs and this machine lacks, with the way to install it; null if it can be started.</summary>
    public static string? Missing()
    {
        if (!File.Exists(s_jar))
            return Installed.Missing("ZooKeeper", "zookeeper");
        var hasJava = Installed.Folders.Any(folder => File.Exists(Path.Combine(folder, Java)));
        return hasJava ? null : Installed.Missing("Java", "default-jre-headless");
    }

    /// <summary>Writes the configuration of a server that stands alone, and returns the arguments for Java.</summary>
    /// <remarks>The longest session timeout decides how soon the others notice that a silo was killed.</remarks>
    public static async Task<string[]> ConfigureAsync(string folder, int port)
    {
        var configuration = Path.Combine(folder, "zoo.cfg");
        await File.WriteAllTextAsync(configuration, $"""
            dataDir={Path.Combine(folder, "zookeeper")}
            clientPort={port}
            clientPortAddress=127.0.0.1
            tickTime=500
            maxSessionTimeout=5000
            admin.enableServer=false

            """);
        return
        [
            "-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
            "-cp", $"{s_jar}:{Path.Combine(Jars, "slf4j-simple.jar")}", "org.apache.zookeeper.server.quorum.QuorumPeerMain", configuration,
        ];
    }
}
