using Daybook.Testing.Simulation;

namespace Daybook.Testing.Clusters;

/// <summary>
/// Tests your handlers on a simulated cluster with crashes and network failures, without servers. The same random seed always repeats the
/// same run.
/// </summary>
/// <example>
/// The book is real, while clocks, ledgers, leases and messages between partitions are simulated and can fail. A test is an ordinary
/// async method that sends commands from several clients and checks its invariants.
/// <code>
/// SimulatedCluster.Explore(seeds: 200, book => book.AddHandlersFrom&lt;Transfer&gt;(), async cluster =>
/// {
///     await Task.WhenAll(Enumerable.Range(0, 5).Select(i => cluster.SendAsync(new Transfer("alice", "bob", i)).AsTask()));
///     await cluster.RestAsync();
///     Assert.Equal(100, (await cluster.ReadAsync&lt;Account&gt;("alice")).State!.Balance + …);
/// });
/// </code>
/// </example>
/// <remarks>The test runs on the simulation's thread. It takes its time from <see cref="Time"/> and its random numbers from
/// <see cref="Random"/>, and awaits nothing that continues elsewhere, such as <c>Task.Run</c> or <c>Task.Delay</c> without the
/// clock.</remarks>
public sealed class SimulatedCluster
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_expiry = TimeSpan.FromMilliseconds(500);
    private readonly SimulatedWorld _world;
    private readonly SimulatedNode[] _nodes;
    private readonly Nemesis _nemesis;
    private readonly SortedSet<int> _clients = [];
    private int _last;

    private SimulatedCluster(SimulatedWorld world)
    {
        _world = world;
        world.Nodes = _nodes = [.. Enumerable.Range(0, world.Settings.Nodes).Select(number => new SimulatedNode(world, number))];
        _nemesis = new Nemesis(world, _nodes);
    }

    /// <summary>The simulated clock. Use it instead of the system clock for the test's delays and timestamps.</summary>
    public TimeProvider Time => _world.Scheduler.Time;

    /// <summary>
    /// The simulation's seeded random number generator. Use it for the test's random choices, so that a run can be repeated.
    /// </summary>
    public Random Random => _world.Random;

    /// <summary>Whether the store keeps an order across ledgers.</summary>
    internal bool IsOrdered => _world.IsOrdered;

    /// <summary>The book in each process that is up.</summary>
    internal IEnumerable<Book> Books => _nodes.Select(node => node.Book).OfType<Book>();

    internal IReadOnlyList<SimulatedNode> Nodes => _nodes;

    /// <summary>The seeded bug, for those that a workload commits itself.</summary>
    internal ClusterBug Bug => _world.Settings.Bug;

    /// <summary>Runs a test once on a simulated cluster, with the given random seed.</summary>
    /// <param name="seed">The seed, which determines the whole run.</param>
    /// <param name="book">The book's registrations. The builder can be reused for consecutive runs.</param>
    /// <param name="test">The test.</param>
    /// <param name="settings">The cluster's settings, or null for the defaults.</param>
    /// <returns>A fingerprint of the run. The same seed gives the same value.</returns>
    /// <exception cref="SimulationException">The test failed or did not end; the message names the seed and the faults.</exception>
    public static ulong Run(int seed, DaybookBuilder book, Func<SimulatedCluster, Task> test, ClusterSettings? settings = null) =>
        TryRun(seed, book, test, settings ?? new ClusterSettings(), out var trace) is { } failure ? throw failure.ToException() : trace;

    /// <summary>
    /// Runs a test with many random seeds until one fails, then minimizes the failure by rerunning that seed with fewer faults and clients.
    /// </summary>
    /// <param name="seeds">The number of seeds to try.</param>
    /// <param name="configure">Registers handlers, projections and reactions.</param>
    /// <param name="test">The test. It must not keep state between runs.</param>
    /// <param name="settings">The cluster's settings, or null for the defaults.</param>
    /// <param name="firstSeed">The first seed. To reproduce a failure, pass its seed and set <paramref name="seeds"/> to 1.</param>
    /// <exception cref="SimulationException">The test failed; the message names the seed, the faults, and how to repeat it.</exception>
    public static void Explore(
        int seeds, Action<DaybookBuilder> configure, Func<SimulatedCluster, Task> test, ClusterSettings? settings = null, int firstSeed = 0)
    {
        ArgumentNullException.ThrowIfNull(configure);
        var book = new DaybookBuilder();
        configure(book);
        BookProbe.AllowCallsWithoutTenant(book);
        for (var seed = firstSeed; seed < firstSeed + seeds; seed++)
        {
            if (TryRun(seed, book, test, settings ?? new ClusterSettings(), out _) is { } failure)
                throw new Shrinking(smaller => TryRun(failure.Seed, book, test, smaller, out _)).Shrink(failure).ToException();
        }
    }

    /// <summary>Runs several simulated clients concurrently.</summary>
    /// <remarks>The test's assertions must hold for any subset of them, because minimizing a failure removes clients.</remarks>
    /// <param name="clients">The number of clients.</param>
    /// <param name="client">A client's work. It receives the client's number, counted from 1.</param>
    public Task RunClientsAsync(int clients, Func<int, Task> client)
    {
        var acting = Enumerable.Range(1, clients).Where(number => _world.Settings.Clients?.Contains(number) != false).ToArray();
        _clients.UnionWith(acting);
        return Task.WhenAll(acting.Select(client));
    }

    /// <summary>Sends a command, and retries it with the same id until its outcome is known.</summary>
    /// <param name="command">The command.</param>
    /// <param name="id">Its id; a new one by default.</param>
    /// <exception cref="DaybookException">The command or its handler caused a permanent error.</exception>
    public ValueTask<Outcome> SendAsync<TCommand>(TCommand command, CommandId? id = null)
        where TCommand : notnull
    {
        var known = id ?? NewId();
        return SettleAsync(book => book.SendAsync(command, IdOf(known)));
    }

    /// <summary>Sends a command to one of the simulated processes, without retrying.</summary>
    /// <returns>The outcome, which may be in doubt; null when this attempt wrote nothing and never will.</returns>
    /// <exception cref="DaybookException">The command or its handler caused a permanent error.</exception>
    public async ValueTask<Outcome?> TrySendAsync<TCommand>(TCommand command, CommandId id)
        where TCommand : notnull
    {
        try
        {
            var answer = await AskAsync(book => book.SendAsync(command, IdOf(id))).ConfigureAwait(false);
            return await answer.ConfigureAwait(false);
        }
        catch (Exception e) when (e is TimeoutException or OperationCanceledException or InDoubtException)
        {
            return new Outcome.InDoubt(id, e.Message);
        }
        catch (DaybookException e) when (Passes(e))
        {
            return null;
        }
    }

    /// <summary>
    /// Reads an aggregate's state from the simulated cluster, retrying after transient failures until a process responds.
    /// </summary>
    public ValueTask<Aggregate<TState>> ReadAsync<TState>(object key)
        where TState : class => InsistAsync(book => book.ReadAsync<TState>(key));

    /// <summary>Writes something, again for as long as its outcome is not known.</summary>
    internal async ValueTask<Outcome> SettleAsync(Func<Book, ValueTask<Outcome>> write)
    {
        while (true)
        {
            if (await InsistAsync(write).ConfigureAwait(false) is not Outcome.InDoubt and var outcome)
                return outcome;
            await PauseAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Asks one process after the other until one answers.</summary>
    /// <param name="ask">The request.</param>
    /// <param name="patience">How long to wait for each; two seconds by default.</param>
    internal async ValueTask<T> InsistAsync<T>(Func<Book, ValueTask<T>> ask, TimeSpan? patience = null)
    {
        while (true)
        {
            if (await TryAskAsync(ask, patience).ConfigureAwait(false) is (true, var answer))
                return answer!;
            await PauseAsync().ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Stops injecting faults and waits for the cluster to recover, until every partition is served by a process. Call it before the test's
    /// final assertions.
    /// </summary>
    /// <returns>The book as opened by one of its owners, for inspecting projections and streams.</returns>
    public async ValueTask<Book> RestAsync()
    {
        _nemesis.Stop();
        while (true)
        {
            if (_world.Settings.IsSpread ? IsOwned() : Array.Exists(_nodes, node => node.OwnsBook))
                return _nodes.MaxBy(node => node.Book?.Partitions.Count(partition => partition.IsOwned))!.Book!;
            await PauseAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Lets faults happen from now on.</summary>
    /// <param name="every">The mean time between two of them.</param>
    /// <param name="occasion">Is awaited before the time to each fault starts to run, to aim faults at short bursts of work.</param>
    internal void BeginFaults(TimeSpan every, Func<Task>? occasion = null) => _ = _nemesis.RunAsync(every, occasion);

    /// <summary>Crashes all processes together, and starts them again.</summary>
    public void CrashAll()
    {
        foreach (var node in _nodes)
            node.Crash();
        foreach (var node in _nodes)
            node.Heal();
    }

    /// <summary>Crashes all processes, and starts them again with one owner instead of several, or the reverse.</summary>
    internal void SwitchOwnership()
    {
        _world.Settings = _world.Settings with { IsSpread = !_world.Settings.IsSpread };
        CrashAll();
    }

    /// <summary>Truncates a partition at a random place, if that is possible now.</summary>
    internal async Task TryTruncateAsync() => await TryAskAsync(book =>
    {
        var partition = book.Partitions[Random.Next(book.Partitions.Count)];
        return book.TruncateAsync(partition.Partition, new JournalOffset(Random.NextInt64((partition.Head?.Value ?? 0) + 1)));
    }).ConfigureAwait(false);

    /// <summary>Creates a random command id. Rerunning the simulation with the same seed gives the same ids.</summary>
    public CommandId NewId()
    {
        var bytes = new byte[16];
        Random.NextBytes(bytes);
        return new CommandId(new Guid(bytes));
    }

    /// <returns>Null when the test passed.</returns>
    internal static ClusterFailure? TryRun(int seed, DaybookBuilder book, Func<SimulatedCluster, Task> test, ClusterSettings settings,
        out ulong trace)
    {
        ArgumentNullException.ThrowIfNull(book);
        ArgumentNullException.ThrowIfNull(test);
        var world = new SimulatedWorld(seed, book, settings);
        var cluster = new SimulatedCluster(world);
        try
        {
            world.Scheduler.Run(() => cluster.RunAsync(test));
            return null;
        }
        catch (Exception e)
        {
            return new ClusterFailure(seed, settings, e)
            {
                World = $"{world.Partitions} partitions, {(world.IsOrdered ? "an ordered" : "an unordered")} store" +
                    (book.Setup.Options.Placement is { IsSpread: false } rule ? $", the placement rule '{rule}'" : ""),
                Log = cluster._nemesis.Log,
                Faults = cluster._nemesis.Faults,
                Clients = [.. cluster._clients],
            };
        }
        finally
        {
            trace = world.Scheduler.Trace;
        }
    }

    private async Task RunAsync(Func<SimulatedCluster, Task> test)
    {
        using var expiring = Time.CreateTimer(_ => _world.ExpireLeases(), null, s_expiry, s_expiry);
        foreach (var node in _nodes)
            node.Start();
        BeginFaults(_world.Settings.FaultEvery);
        try
        {
            await RunAndCheckAsync(test).WaitAsync(_world.Settings.Limit, Time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            throw new SimulationException(
                $"The test did not end " +
                $"within {_world.Settings.Limit}. {string.Join("; ", _nodes.Select((node, i) => $"node {i}: {StateOf(node)}"))}");
        }
    }

    private async Task RunAndCheckAsync(Func<SimulatedCluster, Task> test)
    {
        await test(this).ConfigureAwait(false);
        await RestAsync().ConfigureAwait(false);
        await _world.CheckJournalsAsync().ConfigureAwait(false);
    }

    private bool IsOwned() =>
        Enumerable.Range(0, _world.Partitions).All(partition => Array.Exists(_nodes, node => node.Owns(new PartitionId(partition))));

    private static string StateOf(SimulatedNode node) => node.Book is not { } book ? "down"
        : string.Join(", ", book.Partitions.Select(
            p => $"{p.Partition} {(p.IsOwned ? $"epoch {p.Epoch}, head {p.Head}, stalled for {p.StalledFor}" : p.Error)}"));

    private async ValueTask<(bool IsAnswered, T? Answer)> TryAskAsync<T>(Func<Book, ValueTask<T>> ask, TimeSpan? patience = null)
    {
        var answer = await AskAsync(ask, patience).ConfigureAwait(false);
        return IsUnanswered(answer) ? default : (true, await answer.ConfigureAwait(false));
    }

    /// <summary>Asks the process that answered last, or another one that takes itself for an owner.</summary>
    /// <returns>The answer or the error. That is not thrown: clients get thousands of them while a partition has no owner.</returns>
    private async ValueTask<Task<T>> AskAsync<T>(Func<Book, ValueTask<T>> ask, TimeSpan? patience = null)
    {
        var owners = Random.Next(4) == 0 ? Array.FindAll(_nodes, one => one.IsOwner) : [];
        var asked = owners.Length > 0 ? Array.IndexOf(_nodes, owners[Random.Next(owners.Length)]) : _last;
        var answer = Ask(_nodes[asked], ask, patience ?? s_patience);
        await ((Task)answer).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _last = answer.IsCompletedSuccessfully ? asked : (asked + 1) % _nodes.Length;
        await _world.Scheduler.YieldAsync().ConfigureAwait(false); // the client goes on in its own process
        return answer;
    }

    private Task<T> Ask<T>(SimulatedNode node, Func<Book, ValueTask<T>> ask, TimeSpan patience)
    {
        if (node.Book is not { } book)
            return Task.FromException<T>(new DaybookException(ErrorCode.Unavailable, "The node is not running."));
        try
        {
            return ask(book).AsTask().WaitAsync(patience, Time, node.Gone);
        }
        catch (Exception e)
        {
            return Task.FromException<T>(e);
        }
    }

    private static bool IsUnanswered(Task answer) => answer.IsCanceled
        || answer.Exception?.InnerException is { } e
        && (e is TimeoutException or OperationCanceledException
            || (e is DaybookException { Code: not ErrorCode.CommandIdReused } known && Passes(known)));

    private CommandId IdOf(CommandId id) => _world.Settings.Bug == ClusterBug.RenamedRetry ? NewId() : id;

    private Task PauseAsync() => Task.Delay(TimeSpan.FromMilliseconds(Random.Next(1, 100)), Time);

    private static bool Passes(DaybookException e) =>
        e.Code is not (ErrorCode.InvalidArgument or ErrorCode.UnknownType or ErrorCode.TooLarge or ErrorCode.HandlerFailed
            or ErrorCode.Corrupted);
}
