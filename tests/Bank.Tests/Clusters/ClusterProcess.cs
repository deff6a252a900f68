using System.Globalization;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Daybook.Servers.Processes;

namespace Bank.Tests.Clusters;

/// <summary><c>bank cluster</c> in a separate process, and what it writes.</summary>
internal sealed class ClusterProcess : IAsyncDisposable
{
    private const int Partitions = 8;
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(2);
    private static readonly string s_bank = Path.Combine(AppContext.BaseDirectory, "Bank.dll");

    private readonly Dictionary<string, string> _silos = [];

    private ClusterProcess(ServerProcess process) => Process = process;

    public ServerProcess Process { get; }

    /// <summary>The folder of the cluster's data.</summary>
    public string Folder { get; private set; } = "";

    /// <summary>How many commands the silos have decided.</summary>
    public long Commands { get; private set; }

    /// <summary>Whether the shipped journal is in the book.</summary>
    public bool IsImported { get; private set; }

    /// <summary>How many of its entries are.</summary>
    public long ImportedEntries { get; private set; }

    /// <summary>How many entries that journal has.</summary>
    public long Entries { get; private set; }

    /// <summary>The address of the dashboard.</summary>
    public Uri? Dashboard { get; private set; }

    /// <summary>How many movements of money the read models show.</summary>
    public long ShownMovements { get; private set; }

    /// <summary>The line about the last takeover.</summary>
    public string Takeover { get; private set; } = "";

    /// <summary>Whether each partition is owned by a silo.</summary>
    public bool IsOwned => _silos.Values.Sum(line => line.Count(c => c == ':')) == Partitions;

    /// <summary>Starts the program and waits until silos own all partitions.</summary>
    /// <exception cref="MissingToolException">ZooKeeper, Java or PostgreSQL is not on this machine and cannot be installed.</exception>
    public static async Task<ClusterProcess> StartAsync()
    {
        await DebianTool.RequireAsync("/usr/share/java/zookeeper.jar", "zookeeper");
        await DebianTool.RequireAsync("java", "default-jre-headless");
        await PostgresServer.RequireAsync();
        return await WatchAsync(ServerProcess.Start("dotnet", ["exec", s_bank, "cluster"]));
    }

    /// <summary>The same with an empty PATH, on which the program finds no Java.</summary>
    /// <exception cref="MissingToolException">PostgreSQL is not on this machine and cannot be installed.</exception>
    public static async Task<ClusterProcess> StartWithoutJavaAsync()
    {
        await PostgresServer.RequireAsync();
        var dotnet = DebianTool.Find("dotnet")!;
        return await WatchAsync(ServerProcess.Start("env", ["PATH=", $"DOTNET_HOST_PATH={dotnet}", dotnet, "exec", s_bank, "cluster"]));
    }

    /// <summary>Reads what the program writes until a condition is true. It writes something as long as anything happens.</summary>
    public async Task ShowsAsync(Func<bool> condition)
    {
        while (!condition())
            Take(await Process.ReadLineAsync().WaitAsync(s_patience));
    }

    /// <summary>Reads the rest of the current table: the program responds to an unknown command only between two tables.</summary>
    public async Task ReadTableAsync()
    {
        await Process.WriteLineAsync("mark");
        while (await Process.ReadLineAsync().WaitAsync(s_patience) is var line && line != "'mark' is not a command.")
            Take(line);
    }

    /// <summary>Waits until the dashboard shows some silos that own all partitions together.</summary>
    public async Task DashboardShowsAsync(int silos)
    {
        await ShowsAsync(() => Dashboard is not null);
        using var client = new ApiClient(Dashboard!);
        await Wait.UntilAsync(async () =>
        {
            var seen = (await client.GetAsync("api/overview")).Body;
            return seen.GetProperty("processes").GetArrayLength() == silos
                && seen.GetProperty("partitions").GetProperty("owned").GetInt32() == Partitions;
        }, $"{silos} silos in the dashboard");
    }

    /// <summary>What the table shows of a silo; nothing if there is none of this number.</summary>
    public string Silo(int number) => _silos.GetValueOrDefault($"{number}", "");

    /// <summary>Has the program clean up, if it still runs.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!Process.HasExited)
        {
            Process.Terminate();
            await Process.WaitForExitAsync().WaitAsync(s_patience);
        }
        await Process.DisposeAsync();
    }

    /// <summary>The program writes nothing while its servers and silos start, which takes minutes on a busy machine.</summary>
    private static async Task<ClusterProcess> WatchAsync(ServerProcess process)
    {
        var cluster = new ClusterProcess(process);
        try
        {
            cluster.Folder = (await process.ReadLineAsync("Starting ")).Split(' ')[^1];
            cluster.Take(await process.ReadLineAsync().WaitAsync(5 * s_patience));
            await cluster.ShowsAsync(() => cluster.IsOwned);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    private void Take(string line)
    {
        var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (words is ["silo", var number, ..])
            _silos[number] = line;
        if (words is [("Importing" or "Imported") and var state, ..])
        {
            (IsImported, ImportedEntries) = (state == "Imported", Number(words[1]));
            (Entries, Commands) = (Number(words[3]), Number(words[^3]));
        }
        if (words is ["Takeover", ..])
            Takeover = line;
        if (words is ["Dashboard:", var address])
            Dashboard = new Uri($"{address}/");
        if (words is ["PostgreSQL", "shows", _, "accounts", "and", var movements, "movements", ..])
        {
            ShownMovements = Number(movements);
            Assert.EndsWith("the trial balance is 0", line.TrimEnd(), StringComparison.Ordinal);
        }
    }

    private static long Number(string text) => long.Parse(text, NumberStyles.AllowThousands, CultureInfo.InvariantCulture);
}
