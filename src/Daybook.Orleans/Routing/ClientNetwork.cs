using Daybook.Orleans.Partitions;
using Daybook.Orleans.Supervision;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Routing;

/// <summary>The transport of an Orleans client. It sends through its lanes, and receives as an observer.</summary>
internal sealed class ClientNetwork : SpreadNetwork, IRouteClient
{
    private readonly GatewayLanes _lanes;
    private readonly Lazy<IRouteClient> _self;
    private volatile bool _hasStarted;

    public ClientNetwork(IGrainFactory grains, Scheduler scheduler, [ClusterClock] TimeProvider time, ILoggerFactory logging)
        : base(scheduler, time, logging)
    {
        _lanes = new GatewayLanes(key => grains.GetGrain<ILaneGrain>(key), Probe, scheduler.NewRandom(), time);
        _self = new Lazy<IRouteClient>(() => grains.CreateObjectReference<IRouteClient>(this), LazyThreadSafetyMode.PublicationOnly);
    }

    /// <summary>The route asks before each round of probes, which is also when the lanes are checked.</summary>
    public override IEnumerable<object> Candidates()
    {
        if (!_hasStarted)
            return [];
        _lanes.Refresh();
        return _lanes.Silos;
    }

    public override async Task<BookDescription> DescribeAsync(Guid? known)
    {
        if (!_hasStarted)
            await _lanes.SearchAsync().ConfigureAwait(false);
        var described = await Descriptions.FirstAsync(_lanes.All, lane => lane.DescribeAsync(), known).ConfigureAwait(false);
        _hasStarted = true;
        return described;
    }

    public Task FromSiloAsync(SiloAddress sender, byte[] frame)
    {
        _lanes.Heard(sender);
        Receive(sender, frame);
        return Task.CompletedTask;
    }

    protected override Task RequestMoveAsync(int partition, int beside) => _lanes.Any.MoveAsync(partition, beside);

    protected override Task SendAsync(object peer, byte[] frame)
    {
        var silo = (SiloAddress)peer;
        return _lanes.To(silo).DeliverAsync(_self.Value, silo, frame);
    }
}
