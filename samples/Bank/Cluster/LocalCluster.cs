namespace Bank.Cluster;

/// <summary>The servers of a store and some silos, as processes on free ports of this machine with their data in a temporary folder. On
/// BookKeeper these are ZooKeeper, three bookies and, if it is installed, PostgreSQL for the read models.</summary>
internal sealed class LocalCluster(StoreKind kind) : IAsyncDisposable
{
    private const int Bookies = 3;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("bank-cluster-");
    private readonly List<ChildProcess> _processes = [];
    private volatile Silo[] _silos = [];
    private ChildProcess? _postgres;

    /// <summary>What silos and clients connect to.</summary>
    public ClusterStore Store { get; private set; } = new(null, null);

    /// <summary>The folder of all data; it is deleted at the end.</summary>
    public string Folder => _folder.FullName;

    /// <summary>The silos, including those that have ended.</summary>
    public IReadOnlyList<Silo> Silos => _silos;

    /// <summary>Starts the servers and the first silos, and waits until the silos have joined.</summary>
    /// <exception cref="IOException">One of them ended instead; the message has its last line.</exception>
    public async Task StartAsync(int silos, CancellationToken cancellationToken)
    {
        if (PostgresProgram.Find() is { } programs)
            await StartPostgresAsync(programs, FreePort.Find());
        if (kind == StoreKind.BookKeeper)
            await StartBookKeeperAsync(FreePort.Find(), cancellationToken);
        while (_silos.Length < silos)
            await AddSiloAsync();
        await Task.WhenAll(_silos.Select(silo => silo.JoinedAsync(cancellationToken)));
    }

    /// <summary>Starts one more silo.</summary>
    public async Task AddSiloAsync()
    {
        var silo = new Silo(_silos.Length + 1);
        _processes.Add(await silo.StartAsync(Store));
        _silos = [.. _silos, silo];
    }

    /// <summary>Kills every process and deletes the data.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_postgres is not null)
            await _postgres.EndAsync(Signal.Quit); // ends its own processes first, which still write
        await Task.WhenAll(_processes.Select(process => process.DisposeAsync().AsTask()));
        _folder.Delete(recursive: true);
    }

    private async Task StartPostgresAsync(string programs, int port)
    {
        _processes.Add(_postgres = await PostgresProgram.StartAsync(programs, Folder, port, fsync: kind == StoreKind.Postgres));
        Store = Store with { Postgres = $"Host=127.0.0.1;Port={port};Username=postgres" };
    }

    private async Task StartBookKeeperAsync(int port, CancellationToken cancellationToken)
    {
        var zooKeeper = $"127.0.0.1:{port}";
        _processes.Add(await ChildProcess.StartAsync(ZooKeeperProgram.Java, await ZooKeeperProgram.ConfigureAsync(Folder, port)));
        for (var bookie = 1; bookie <= Bookies; bookie++)
            await StartBookieAsync(zooKeeper, Path.Combine(Folder, $"bookie-{bookie}"), cancellationToken);
        Store = Store with { ZooKeeper = zooKeeper };
    }

    private async Task StartBookieAsync(string zooKeeper, string data, CancellationToken cancellationToken)
    {
        var serving = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var bookie = await BuiltProgram.StartAsync("Daybook.Bookie",
            ["--zk", zooKeeper, "--format", "--data", data, "--port", $"{FreePort.Find()}"], line =>
        {
            if (line.EndsWith(" serves", StringComparison.Ordinal))
                serving.TrySetResult();
        });
        _processes.Add(bookie);
        await bookie.UntilAsync(serving.Task, cancellationToken);
    }
}
