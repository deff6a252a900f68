using Daybook.Orleans.Partitions;
using Daybook.Orleans.Replicas;
using Daybook.Orleans.Supervision;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;

namespace Daybook.Orleans.Routing;

/// <summary>A client's way onto a silo. It runs on whichever gateway gets the call, also on one that does not host the book.</summary>
[Alias("daybook.lane")]
internal interface ILaneGrain : IGrainWithIntegerKey
{
    /// <summary>Hands a frame to a silo, which is usually this one. That silo responds through this gateway.</summary>
    [Alias("deliver")]
    [OneWay]
    Task DeliverAsync(IRouteClient sender, SiloAddress silo, [Immutable] byte[] frame);

    [Alias("look")]
    [ResponseTimeout("00:00:02")]
    Task<LaneView> LookAsync();

    /// <inheritdoc cref="IPartitionService.DescribeAsync"/>
    [Alias("describe")]
    [ResponseTimeout("00:00:05")]
    Task<BookDescription> DescribeAsync();

    /// <inheritdoc cref="IPartitionService.MoveAsync"/>
    [Alias("move")]
    [ResponseTimeout("00:00:05")]
    Task MoveAsync(int partition, int beside);
}

/// <summary>What a lane sees.</summary>
/// <param name="Gateway">The silo that it leads to.</param>
/// <param name="Silos">The active silos that host the book.</param>
[GenerateSerializer]
[Immutable]
[Alias("daybook.lane-view")]
internal readonly record struct LaneView([property: Id(0)] SiloAddress Gateway, [property: Id(1)] SiloAddress[] Silos);

/// <inheritdoc cref="ILaneGrain"/>
[StatelessWorker(1)]
[Reentrant]
internal sealed class LaneGrain(IServiceProvider services) : Grain, ILaneGrain
{
    private readonly BookSilos _silos = ActivatorUtilities.CreateInstance<BookSilos>(services);
    private readonly GrainServices<IRouteService> _routes = new(services);
    private readonly RemoteSilos _remote = new(services);
    private readonly ClusterNetwork? _here = services.GetService<ClusterNetwork>();
    private readonly ClientProxies _proxies =
        new(services.GetRequiredService<IGrainFactory>(), ClusterClockAttribute.In(services));

    public Task DeliverAsync(IRouteClient sender, SiloAddress silo, byte[] frame)
    {
        if (_here is null || !silo.Equals(_silos.Self))
            return PassOnAsync(sender, silo, frame);
        _here.Receive(sender, frame);
        return Task.CompletedTask;
    }

    public async Task<LaneView> LookAsync()
    {
        await _proxies.RemoveIdleAsync().ConfigureAwait(true);
        return new LaneView(_silos.Self, [.. _silos.Active()]);
    }

    /// <summary>A client may reach only this gateway, so the other silos are asked if this one cannot tell.</summary>
    public async Task<BookDescription> DescribeAsync()
    {
        var silos = _silos.Active();
        if (silos.Remove(_silos.Self))
        {
            try
            {
                return await _remote.Of(_silos.Self).DescribeAsync().ConfigureAwait(true);
            }
            catch (Exception e) when (e is not OutOfMemoryException && silos.Count > 0)
            {
                // This silo's own log and health check report why.
            }
        }
        return await Descriptions.FirstAsync(silos, silo => _remote.Of(silo).DescribeAsync(), known: null).ConfigureAwait(true);
    }

    public Task MoveAsync(int partition, int beside) => _remote.Of(_silos.Nearest()).MoveAsync(partition, beside);

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) => _proxies.RemoveAllAsync();

    private async Task PassOnAsync(IRouteClient sender, SiloAddress silo, byte[] frame)
    {
        var proxy = await _proxies.ForAsync(sender).ConfigureAwait(true);
        await _routes.Of(silo).FromClientAsync(proxy, frame).ConfigureAwait(true);
    }
}
