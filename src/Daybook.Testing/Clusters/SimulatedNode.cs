using System.Diagnostics.CodeAnalysis;

namespace Daybook.Testing.Clusters;

/// <summary>One place in a cluster: a process with the book open, and after its end the next one.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and clients may still look at it.")]
internal sealed class SimulatedNode(SimulatedWorld world, int number)
{
    private readonly SimulatedLink[] _links = Array.ConvertAll(Enum.GetValues<LinkTarget>(), _ => new SimulatedLink());
    private SimulatedProcess? _process;
    private SimulatedSession? _session;
    private CancellationTokenSource _gone = new();

    /// <summary>The open book; null while there is no process.</summary>
    public Book? Book { get; private set; }

    /// <summary>The address of the last process.</summary>
    public SimulatedAddress Address { get; private set; }

    /// <summary>Connects the last process to the others; null unless the book is spread or forwards.</summary>
    public SimulatedNetwork? Network { get; private set; }

    /// <summary>Places the partitions for the last process; null if only leases do.</summary>
    public SimulatedPlacer? Placer { get; private set; }

    /// <summary>One of its links. They outlast its processes.</summary>
    public SimulatedLink this[LinkTarget target] => _links[(int)target];

    /// <summary>The cluster's access to that book.</summary>
    public BookNode? Node => Book is { } book ? IBookHost.Of(book).Node : null;

    /// <summary>Cancelled when the present process ends: its connections break.</summary>
    public CancellationToken Gone => _gone.Token;

    /// <summary>Whether it runs and owns a partition.</summary>
    public bool Owns(PartitionId partition) => _process is { IsRunning: true } && Node?.Owns(partition) == true;

    /// <summary>Whether it owns every partition and runs.</summary>
    public bool OwnsBook => _process is { IsRunning: true } && Book is { } book && book.Partitions.All(partition => partition.IsOwned);

    /// <summary>Whether it takes itself for the owner of a partition.</summary>
    public bool IsOwner => Book?.Partitions.Any(partition => partition.IsOwned) == true;

    public void Start()
    {
        if (Book is not null)
            return;
        var skew = TimeSpan.FromMinutes(world.Random.Next(-10, 11));
        _gone = new CancellationTokenSource();
        _process = new SimulatedProcess(world.Scheduler, skew, world.Settings.Clock);
        _session = new SimulatedSession(_process, world.Scheduler, stretch: world.Settings.RevokesLeases ? 3 : 1)
        {
            TrustsDeadLeases = world.Settings.Bug == ClusterBug.TrustedDeadLease, Link = this[LinkTarget.Coordinator],
        };
        Address = new SimulatedAddress(number, world.Settings.Bug == ClusterBug.ReusedAddress ? 0 : Address.Run + 1);
        Network = world.Settings.IsSpread || world.Settings.Forwards ? new SimulatedNetwork(Address, _process, world) : null;
        Book = world.Open(_process, _session, this);
        if (world.Settings is { IsSpread: true, HasLinks: true })
            _ = (Placer = new SimulatedPlacer(this, _process, world)).RunAsync();
        else if (Network is not null)
            Node!.StartAll(); // as if the nodes disagreed about every place: only leases decide
    }

    /// <summary>Whether what this node sends arrives at another one.</summary>
    public bool Reaches(SimulatedNode other) => other == this
        || !(this[LinkTarget.Peers].Fault.HasFlag(LinkFault.Outgoing) || other[LinkTarget.Peers].Fault.HasFlag(LinkFault.Incoming));

    /// <summary>Does something on a thread of the process, if there is one.</summary>
    public void Run(Action<SimulatedNode> work) => _process?.Queue(() => work(this));

    /// <summary>Gives a partition away in order, and is ready to take it back after a while.</summary>
    public async Task GiveAwayAsync(PartitionId partition, TimeSpan duration)
    {
        if (Node is not { } node)
            return;
        await node.StopAsync(partition).ConfigureAwait(false);
        await Task.Delay(duration, _process!.Time).ConfigureAwait(false);
        node.Start(partition);
    }

    /// <summary>The process ends immediately, and what it had not made durable is lost in part.</summary>
    public void Crash()
    {
        Book = null;
        _process?.Crash();
        if (_process is not null)
            world.Ledgers.Lose(_process);
        foreach (var other in world.Settings.RevokesLeases ? world.Nodes : [])
            other.Network?.NoteLostConnection();
        _gone.Cancel();
    }

    /// <summary>The process ends in order.</summary>
    public async Task StopAsync()
    {
        if (Book is not { } book)
            return;
        var (process, session, gone) = (_process!, _session!, _gone);
        Book = null;
        await book.DisposeAsync().ConfigureAwait(false);
        await world.Scheduler.YieldAsync().ConfigureAwait(false);
        session.Close();
        process.Crash();
        gone.Cancel();
    }

    public void Freeze() => _process?.Freeze();

    /// <summary>Keeps the process from the coordinator for a while.</summary>
    public void Cut(TimeSpan duration)
    {
        if (_session is not null)
            _session.CutUntil = world.Scheduler.Time.GetUtcNow() + duration;
    }

    /// <summary>The process hears that its leases are lost, too early.</summary>
    public void LoseLeases() => _session?.LoseAll();

    /// <inheritdoc cref="SimulatedSession.ExpireUnnoticed"/>
    public void ExpireUnnoticed(TimeSpan duration) => _session?.ExpireUnnoticed(duration);

    /// <summary>Undoes what is wrong with it, and starts it when it does not run.</summary>
    public void Heal()
    {
        Cut(TimeSpan.Zero);
        Array.ForEach(_links,
            link => (link.Fault, link.Defect, link.Delay, link.ReadError) = (LinkFault.None, ServerDefect.None, null, null));
        _process?.Thaw();
        Start();
    }
}
