using Daybook.Orleans.Partitions;
using Daybook.Orleans.Replicas;
using Daybook.Orleans.Supervision;
using Daybook.Scheduling;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Metadata;

namespace Daybook.Orleans.Routing;

/// <summary>The transport of a silo or a spread replica, whether it hosts the book or is only its client.</summary>
internal sealed class SiloNetwork(
    IServiceProvider services, IClusterMembershipService members, IClusterManifestProvider manifests, ILocalSiloDetails self,
    Scheduler scheduler, [ClusterClock] TimeProvider time, ILoggerFactory logging)
    : SpreadNetwork(scheduler, time, logging)
{
    private readonly BookSilos _silos = ActivatorUtilities.CreateInstance<BookSilos>(services);
    private readonly GrainServices<IRouteService> _routes = new(services);
    private readonly RemoteSilos _remote = new(services);
    private (MembershipVersion, MajorMinorVersion) _seen;

    public override bool IsMember => StatusOf(self.SiloAddress) == SiloStatus.Active;

    public override string ListensAt => self.SiloAddress.Endpoint.ToString();

    public override IEnumerable<object> Candidates() =>
        StatusOf(self.SiloAddress) is SiloStatus.Active or SiloStatus.ShuttingDown or SiloStatus.Stopping ? _silos.Active() : [];

    public override bool HasLeft(object peer) =>
        StatusOf(self.SiloAddress) == SiloStatus.Dead || (peer is SiloAddress silo && StatusOf(silo) == SiloStatus.Dead);

    public override Task<BookDescription> DescribeAsync(Guid? known) =>
        Descriptions.FirstAsync(_silos.Active(), silo => _remote.Of(silo).DescribeAsync(), known);

    protected override Task RequestMoveAsync(int partition, int beside) => _remote.Of(_silos.Nearest()).MoveAsync(partition, beside);

    protected override Task SendAsync(object peer, byte[] frame) => peer is SiloAddress silo
        ? _routes.Of(silo).FromSiloAsync(self.SiloAddress, frame)
        : ((IRouteClient)peer).FromSiloAsync(self.SiloAddress, frame);

    protected override void OnTick(bool isWaiting)
    {
        var versions = (members.CurrentSnapshot.Version, manifests.Current.Version);
        if (versions == _seen)
            return;
        _seen = versions;
        ProbeCandidates();
    }

    private SiloStatus StatusOf(SiloAddress silo) => members.CurrentSnapshot.GetSiloStatus(silo);
}
