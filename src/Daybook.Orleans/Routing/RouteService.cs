using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.Services;

namespace Daybook.Orleans.Routing;

/// <summary>
/// Takes all requests, responses and messages between partitions for a silo. Unlike a grain, it needs no directory that a failover must
/// repair. Unlike an observer, it gets calls while its silo stops.
/// </summary>
/// <remarks>Orleans addresses a grain service by the full name of its interface, so renaming it ends rolling upgrades.</remarks>
[Alias("daybook.route")]
internal interface IRouteService : IGrainService
{
    [Alias("silo")]
    [OneWay]
    Task FromSiloAsync(SiloAddress sender, [Immutable] byte[] frame);

    [Alias("client")]
    [OneWay]
    Task FromClientAsync(IRouteClient sender, [Immutable] byte[] frame);
}

/// <summary>Takes the frames for a client.</summary>
[Alias("daybook.client")]
internal interface IRouteClient : IGrainObserver
{
    [Alias("silo")]
    [OneWay]
    Task FromSiloAsync(SiloAddress sender, [Immutable] byte[] frame);
}

/// <inheritdoc cref="IRouteService"/>
internal sealed class RouteService(GrainId id, global::Orleans.Runtime.Silo silo, ILoggerFactory logging, ClusterNetwork network)
    : GrainService(id, silo, logging), IRouteService
{
    public Task FromSiloAsync(SiloAddress sender, byte[] frame)
    {
        network.Receive(sender, frame);
        return Task.CompletedTask;
    }

    public Task FromClientAsync(IRouteClient sender, byte[] frame)
    {
        network.Receive(sender, frame);
        return Task.CompletedTask;
    }
}
