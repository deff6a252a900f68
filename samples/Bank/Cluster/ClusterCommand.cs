using System.Globalization;
using System.Runtime.InteropServices;

namespace Bank.Cluster;

/// <summary><c>bank cluster</c>: the bank on several silos of this machine, to watch what happens when they fail.</summary>
internal sealed class ClusterCommand(LocalCluster cluster, ClusterWork work, ReadModelLine readModels, IBookStatus? own, string dashboard,
    ClusterScreen screen)
{
    private const int Silos = 3;
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    private readonly TakeoverClock _takeovers = new(cluster, own);

    /// <summary>Runs until <c>quit</c>, the end of the input, or a signal such as that of Ctrl+C.
    /// Then nothing of the cluster is left.</summary>
    /// <exception cref="IOException">A program is missing, or a part of the cluster has not started.</exception>
    public static async Task<int> RunAsync(StoreKind? store, TextWriter output, bool isTerminal)
    {
        if (OperatingSystem.IsWindows())
            throw new IOException("'cluster' controls its silos with Unix signals, which Windows does not have. Run it in WSL.");
        var kind = ClusterStore.Choose(store);
        using var stop = new CancellationTokenSource();
        void Stop(PosixSignalContext signal)
        {
            signal.Cancel = true;
            stop.Cancel();
        }

        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, Stop);
        await using var cluster = new LocalCluster(kind);
        try
        {
            var servers = kind == StoreKind.Postgres ? "PostgreSQL" : "ZooKeeper, three bookies";
            await output.WriteLineAsync($"Starting {servers} and {Silos} silos in {cluster.Folder}");
            await cluster.StartAsync(Silos, stop.Token);
            // Ends with this process: closing it would wait for servers that Ctrl+C has ended.
            var client = ClusterClient.Build(cluster.Store);
            await client.StartAsync(stop.Token);
            var screen = new ClusterScreen(output, isTerminal && !Console.IsInputRedirected);
            var work = client.Services.GetRequiredService<ClusterWork>();
            var readModels = client.Services.GetRequiredService<ReadModelLine>();
            var own = kind == StoreKind.Postgres ? client.Services.GetRequiredService<IBookStatus>() : null;
            await new ClusterCommand(cluster, work, readModels, own, $"{client.Urls.Single()}/dashboard", screen).RunAsync(stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            await output.WriteLineAsync();
        }
        return 0;
    }

    private async Task RunAsync(CancellationTokenSource stop)
    {
        _ = work.RunAsync(stop.Token);
        await await Task.WhenAny(ShowAsync(stop.Token), ReadAsync(stop.Token));
        await stop.CancelAsync();
    }

    private async Task ShowAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            screen.Show([.. ClusterTable.Of(cluster.Silos, own), work.ToString(), await readModels.ReadAsync(cancellationToken),
                .. _takeovers.Lines, $"Dashboard: {dashboard}"]);
            await Task.Delay(s_interval, cancellationToken);
        }
    }

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        using var input = new StreamReader(Console.OpenStandardInput());
        while (await input.ReadLineAsync(cancellationToken).AsTask().WaitAsync(cancellationToken) is { } line && line.Trim() != "quit")
            screen.Answer(await ObeyAsync(line.Split(' ', StringSplitOptions.RemoveEmptyEntries), cancellationToken));
    }

    /// <returns>The answer to show; empty where the table shows the effect.</returns>
    private async Task<string> ObeyAsync(string[] words, CancellationToken cancellationToken)
    {
        switch (words)
        {
            case []:
                return "";
            case ["add"]:
                await cluster.AddSiloAsync();
                return "";
            case [var verb, "0"] when own is not null && SignalOf(verb) is not null:
                return "Silo 0 is this program; 'quit' ends it.";
            case [var verb, var number] when SignalOf(verb) is { } signal:
                var silo = cluster.Silos.FirstOrDefault(silo => silo.Number.ToString(CultureInfo.InvariantCulture) == number);
                if (silo is not null && signal is ChildSignal.Kill or ChildSignal.Stop)
                    _ = _takeovers.FailAsync(silo, signal, cancellationToken);
                else
                    silo?.Send(signal);
                return silo is null ? $"There is no silo {number}." : "";
            default:
                return $"'{string.Join(' ', words)}' is not a command.";
        }
    }

    private static ChildSignal? SignalOf(string verb) => verb switch
    {
        "kill" => ChildSignal.Kill,
        "freeze" => ChildSignal.Stop,
        "thaw" => ChildSignal.Continue,
        "stop" => ChildSignal.Terminate,
        _ => null,
    };
}
