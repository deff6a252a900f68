using Orleans.Runtime.Services;
using Orleans.Services;

namespace Daybook.Orleans.Replicas;

/// <summary>Reaches a grain service on any silo. Orleans' runtime is resolved at the first call, since it depends on the callers.</summary>
internal sealed class GrainServices<TService>(IServiceProvider services)
    where TService : IGrainService
{
    private readonly Lazy<Client> _client = new(() => new Client(services));

    public TService Of(SiloAddress silo) => _client.Value.Of(silo);

    private sealed class Client(IServiceProvider services) : GrainServiceClient<TService>(services)
    {
        public TService Of(SiloAddress silo) => GetGrainService(silo);
    }
}
