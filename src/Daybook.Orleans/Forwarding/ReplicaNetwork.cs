using Daybook.Diagnostics;
using Daybook.Orleans.Relay;
using Daybook.Orleans.Replicas;
using Daybook.Orleans.Routing;
using Daybook.Orleans.Supervision;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Forwarding;

/// <summary>
/// The transport of a replica of a book with one owner: a connection if one leads to the owner, and otherwise the coordinator.
/// It stays ready during a failover that is shorter than <c>patience</c>, the timeout of requests.
/// </summary>
internal sealed partial class ReplicaNetwork(
    IServiceProvider services, DatabaseRelay relay, ReplicaHealth health, IClusterMembershipService members, ILocalSiloDetails self,
    TimeSpan patience, Scheduler scheduler, [ClusterClock] TimeProvider time, ILoggerFactory logging)
    : ClusterNetwork(scheduler, time, new SafeLoggerFactory(logging))
{
    /// <summary>Longer than the pauses between an idle owner's responses.</summary>
    private static readonly TimeSpan s_silence = TimeSpan.FromSeconds(3);

    private readonly GrainServices<IRouteService> _routes = new(services);
    private readonly LastTime _started = new(time), _connected = new(time);
    private readonly ILogger _log = logging.CreateSafeLogger("Daybook.Orleans.Forwarding.OwnerLocator"); // log filters use this name
    private volatile BookNode? _book;
    private volatile bool _seeksOwner, _isMember;
    private SiloAddress? _lastOwner;

    public override bool HasOneOwner => true;

    public override string ListensAt => self.SiloAddress.Endpoint.ToString();

    public override bool ReachesOwner => _connected.IsWithin(patience) || relay.WasFoundWithin(patience);

    public override bool IsMember => _isMember;

    private Correspondent? Relayed => _seeksOwner && _book is { OwnsBook: false } && relay.WasFoundWithin(patience) ? relay.Owner : null;

    /// <summary>Starts looking for the owner. The silo must be able to send.</summary>
    public void Start(BookNode book)
    {
        _started.Mark();
        relay.Received += Receive;
        relay.Start(book);
        (_book, _isMember) = (book, true);
        ProbeCandidates();
    }

    /// <summary>Makes the replica report that it is not ready. It keeps forwarding what still arrives.</summary>
    public void Leave() => _isMember = false;

    public override IEnumerable<object> Candidates() => _book is null || HasLeft(self.SiloAddress) ? [] : members.CurrentSnapshot.Members
        .Where(member => member.Value.Status is not (SiloStatus.Joining or SiloStatus.Dead)).Select(member => member.Key);

    public override bool HasLeft(object peer) => peer is Correspondent correspondent
        ? correspondent.Kind == ParcelKind.Requests && correspondent != Relayed
        : IsDead(self.SiloAddress) || (peer is SiloAddress silo && IsDead(silo));

    protected override string WhyNoOwner(PartitionId partition) => (_book is { OwnsBook: false } ? health.Problem : null)
        ?? "No replica owns the book: a failover is in progress, the store is down, or the owner cannot be reached.";

    protected override Task SendAsync(object peer, byte[] frame) => peer is Correspondent correspondent
        ? correspondent.SendAsync(frame)
        : _routes.Of((SiloAddress)peer).FromSiloAsync(self.SiloAddress, frame);

    protected override void OnClaimed(object peer)
    {
        if (peer is SiloAddress)
            _connected.Mark();
    }

    protected override void OnTick(bool isWaiting)
    {
        if (_book is not { } book)
            return;
        if (OwnerOf(default) is SiloAddress owner && !owner.Equals(_lastOwner))
        {
            _lastOwner = owner;
            LogOwner(_log, owner);
        }
        _seeksOwner = !book.OwnsBook && Seeks();
        relay.Refresh(_seeksOwner, isWaiting);
        if (Relayed is { } relayed)
            NoteOwner(relayed); // probes would cost commits, and the relay has its own hellos
        health.Refresh(book, _seeksOwner);
    }

    [LoggerMessage(1442, LogLevel.Information, "Replica {Silo} owns the book")]
    private static partial void LogOwner(ILogger logger, SiloAddress silo);

    private bool Seeks() =>
        (!_connected.IsWithin(s_silence) && !_started.IsWithin(s_silence)) || (OwnerOf(default) is not SiloAddress && IsAlone());

    private bool IsDead(SiloAddress silo) => members.CurrentSnapshot.GetSiloStatus(silo) == SiloStatus.Dead;

    private bool IsAlone() =>
        members.CurrentSnapshot.Members.Values.All(each => each.Status == SiloStatus.Dead || each.SiloAddress.Equals(self.SiloAddress));
}
