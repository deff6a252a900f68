using Daybook.Core.Model;

namespace Daybook.Benchmarks.Simulation.Capacity;

/// <summary>One process of a <see cref="SiloCluster"/>. It runs the <see cref="Club"/> with default options, and shares a subscription
/// with the other silos.</summary>
internal sealed class TimedSilo
{
    /// <summary>The default would depend on the machine that runs the simulation.</summary>
    private const long MemoryBudget = 8L << 30;

    private readonly SiloCluster _cluster;

    /// <param name="cluster">The cluster that it will join.</param>
    /// <param name="number">Distinguishes its address.</param>
    /// <param name="model">The model of another silo, which saves compiling it again; null for the first.</param>
    public TimedSilo(SiloCluster cluster, int number, BookModel? model)
    {
        _cluster = cluster;
        Address = $"127.0.0.1:{number}";
        Process = new SiloProcess(cluster.Scheduler);
        Network = new TimedSiloNetwork(cluster, this);
        var stores = new Traffic();
        Coordinator = new TimedCoordinator(cluster.Records, Process, stores) { OnWrite = key => cluster.Traffic?.NoteWrite(key) };
        var builder = new DaybookBuilder().AddClub(cluster.Arguments.ByPartition).UseScheduler(Process)
            .UseLedgers(_ => new(new TimedLedgers(cluster.Ledgers, Process, stores)))
            .UseCoordinator(_ => new(Coordinator))
            .UseProjectionSink(_ => new(new TimedSink(cluster.Documents, Process, cluster.Lags)))
            .Configure(options =>
            {
                options.Partitions = cluster.Arguments.Partitions;
                options.CommandIdScope = cluster.Arguments.IdScope;
                options.MemoryBudget = MemoryBudget;
            });
        builder.Setup.JoinCluster(_ => Network, _ => null!); // no tiers, no peers
        builder.Setup.Adjust(seams => seams with { Model = model, ObservedAs = null, IsChecked = false });
        Book = builder.Start(time: Process.Time);
        Placer = new TimedPlacer(cluster, this);
    }

    /// <summary>Only a name: nothing listens there.</summary>
    public string Address { get; }

    public SiloProcess Process { get; }

    public TimedSiloNetwork Network { get; }

    public TimedCoordinator Coordinator { get; }

    public Book Book { get; }

    public TimedPlacer Placer { get; }

    /// <summary>Whether the other silos know that it is dead.</summary>
    public bool HasLeft { get; set; }

    /// <summary>Starts placement and the subscriber, once it is a member.</summary>
    public void Start()
    {
        _cluster.Watch(Placer.RunAsync());
        _cluster.Watch(SubscribeAsync());
    }

    public override string ToString() => Address;

    private async Task SubscribeAsync()
    {
        while (true)
        {
            await Process.DelayAsync(TimeSpan.FromSeconds(1), Process.Time);
            try
            {
                await foreach (var delivered in Book.Streams.SubscribeAsync("audit"))
                    _ = delivered.Deserialize();
            }
            catch (DaybookException e) when (e.IsTransient)
            {
                // An application subscribes again too.
            }
        }
    }
}
