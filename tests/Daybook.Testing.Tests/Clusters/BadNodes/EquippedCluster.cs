using Daybook.Memory;
using Daybook.Messaging;
using Daybook.Scheduling;
using Daybook.Subjects;
using Daybook.Testing.Clusters;
using Daybook.Tiering;

namespace Daybook.Testing.Tests.Clusters;

public sealed record Enroll(string Pupil, [PersonalData] string? Name);

[EventType("pupil.enrolled")]
public sealed record Enrolled([PersonalData] string? Name);

public sealed record Pupil(string? Name)
{
    public static Pupil Create(Enrolled e) => new(e.Name);

    public Pupil Apply(Enrolled e) => this with { Name = e.Name };
}

public static class PupilHandlers
{
    public static Decision Handle(Enroll c, Pupil? pupil) => Decision.Emit(new Enrolled(c.Name ?? throw new InvalidOperationException()));
}

/// <summary>Three simulated nodes that have every kind of dependency, each behind a link of its own.</summary>
internal sealed class EquippedCluster
{
    public const string Records = "records", LedgerStore = "ledgers", Sink = "read models";
    public const string Keys = "key store", UnderStore = "under-store", Broker = "broker";

    private readonly Dictionary<(SimulatedNode, string), SimulatedLink> _links = [];
    private readonly MemorySubjectKeyStore _keys = new() { IsShared = true };
    private readonly MemoryUnderStore _objects = new();

    public ClusterSettings Settings { get; init; } = new() { IsSpread = true };

    public Action<DaybookBuilder>? Configure { get; init; }

    public bool SendsPersonalData { get; init; } = true;

    /// <summary>Runs a test once the cluster is at rest, and has offloaded some ledgers.</summary>
    public void Run(int seed, Func<SimulatedCluster, Traffic, Task> test)
    {
        var settings = Settings with
        {
            HasLinks = true, KeepsOptions = true, FaultEvery = Timeout.InfiniteTimeSpan, Limit = TimeSpan.FromHours(1), BookOfNode = BookOf,
        };
        SimulatedCluster.Run(seed, new DaybookBuilder().WithTiers(tiers => tiers.Offload(_objects)), async cluster =>
        {
            var traffic = new Traffic(cluster) { Extra = SendsPersonalData ? () => new Enroll($"{cluster.NewId()}", "a name") : null };
            await traffic.RunAsync(seconds: 5).ConfigureAwait(false);
            cluster.CrashAll();
            await traffic.RunAsync(seconds: 10, ticksPerRound: 200).ConfigureAwait(false);
            await traffic.SettleAsync().ConfigureAwait(false);
            await test(cluster, traffic).ConfigureAwait(false);
            _links.Clear();
            cluster.CrashAll(); // the final check of the journals needs working nodes
        }, settings);
    }

    public SimulatedLink LinkOf(SimulatedNode node, string dependency) => dependency switch
    {
        Records => node[LinkTarget.Coordinator],
        LedgerStore => node[LinkTarget.Ledgers],
        Sink => node[LinkTarget.ReadModels],
        _ => _links[(node, dependency)] = _links.GetValueOrDefault((node, dependency)) ?? new(),
    };

    private DaybookBuilder BookOf(SimulatedNode node, Scheduler process)
    {
        var (keys, objects) = (LinkOf(node, Keys), LinkOf(node, UnderStore));
        var book = new DaybookBuilder().AddHandlers(typeof(PupilHandlers))
            .UseSubjectKeys(new LinkedKeys(keys.Choose(_keys, () => new()), keys, process))
            .WithTiers(tiers => tiers.Offload(new LinkedUnderStore(objects.Choose(_objects, () => new()), objects, process)))
            .AddOutlet("news", new LinkedBroker(LinkOf(node, Broker), process));
        Traffic.Register(book);
        Configure?.Invoke(book);
        return book;
    }
}
