using Daybook.Scheduling;

namespace Daybook.Orleans.Routing;

/// <summary>
/// Represents the clients whose frames a lane passes to other silos, so that the responses return through the same gateway. Orleans would
/// send them through the responding silo's own connection to the client, even if that is dead, or else through any gateway. To a silo, a
/// proxy is just another client, so this works with silos of every release.
/// </summary>
/// <remarks>One caller at a time.</remarks>
[Unsupervised("A part of a transport. The route repeats or times out the requests whose frames are lost.")]
internal sealed class ClientProxies(IGrainFactory grains, TimeProvider time)
{
    private readonly Dictionary<IRouteClient, Proxy> _proxies = [];

    /// <summary>The reference to give to other silos in place of the client's.</summary>
    public Task<IRouteClient> ForAsync(IRouteClient client)
    {
        if (!_proxies.TryGetValue(client, out var proxy) || proxy.Reference.IsFaulted)
        {
            proxy = new Proxy(client, grains);
            _proxies[client] = proxy;
        }
        proxy.UsedAt = time.GetTimestamp();
        return proxy.Reference;
    }

    /// <summary>Removes the proxies that the other silos have forgotten. A client that needs its proxy uses it for probes.</summary>
    public Task RemoveIdleAsync() => RemoveAsync(proxy => time.GetElapsedTime(proxy.UsedAt) > ClusterNetwork.ForgetsAfter);

    public Task RemoveAllAsync() => RemoveAsync(static _ => true);

    private Task RemoveAsync(Func<Proxy, bool> matches)
    {
        var removed = _proxies.Where(each => matches(each.Value)).ToList();
        removed.ForEach(each => _proxies.Remove(each.Key));
        return Task.WhenAll(removed.Select(each => each.Value.UnregisterAsync()));
    }

    /// <summary>Orleans holds an observer weakly, and lets no grain register one. So that is done on the thread pool.</summary>
    private sealed class Proxy : IRouteClient
    {
        private readonly IRouteClient _client;
        private readonly IGrainFactory _grains;

        public Proxy(IRouteClient client, IGrainFactory grains)
        {
            _client = client;
            _grains = grains;
            Reference = RegisterAsync();
        }

        public Task<IRouteClient> Reference { get; }

        public long UsedAt { get; set; }

        public Task FromSiloAsync(SiloAddress sender, byte[] frame) => _client.FromSiloAsync(sender, frame);

        public async Task UnregisterAsync()
        {
            var reference = await Reference.ConfigureAwait(false);
            await Scheduler.ThreadPool.YieldAsync().ConfigureAwait(false);
            _grains.DeleteObjectReference<IRouteClient>(reference);
        }

        private async Task<IRouteClient> RegisterAsync()
        {
            await Scheduler.ThreadPool.YieldAsync().ConfigureAwait(false);
            return _grains.CreateObjectReference<IRouteClient>(this);
        }
    }
}
