namespace Bank.Cluster;

/// <summary>The servers of a store and some silos, as processes on free ports of this machine with their data in a temporary folder. On
/// BookKeeper these are ZooKeeper, three bookies and, if it is installed, PostgreSQL for the read models.</summary>
internal sealed class LocalCluster(StoreKind kind) : IAsyncDisposable
{
    private readonly LocalServers _servers = new("bank-cluster-");
    private readonly List<ChildProcess> _processes = [];
    private volatile Silo[] _silos = [];

    /// <summary>What silos and clients connect to.</summary>
    public ClusterStore Store { get; private set; } = new(null, null);

    /// <summary>The folder of all data; it is deleted at the end.</summary>
    public string Folder => _servers.Folder;

    /// <summary>The silos, including those that have ended.</summary>
    public IReadOnlyList<Silo> Silos => _silos;

    /// <summary>Starts the servers and the first silos, and waits until the silos have joined.</summary>
    /// <exception cref="IOException">One of them ended instead; the message has its last line.</exception>
    public async Task StartAsync(int silos, CancellationToken cancellationToken)
    {
        var postgres = PostgresProgram.Find() is { } programs
            ? await _servers.StartPostgresAsync(programs, FreePort.Find(), fsync: kind == StoreKind.Postgres, cancellationToken)
            : null;
        var zooKeeper = kind == StoreKind.BookKeeper ? await _servers.StartBookKeeperAsync(FreePort.Find(), cancellationToken) : null;
        Store = new(zooKeeper, postgres);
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
        await Task.WhenAll(_processes.Select(process => process.DisposeAsync().AsTask()));
        await _servers.DisposeAsync();
    }
}
