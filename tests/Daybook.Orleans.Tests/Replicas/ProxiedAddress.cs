using Daybook.Servers.Network;
using Daybook.Servers.Processes;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Orleans.Tests.Replicas;

/// <summary>A loopback port that leads to a replica through a proxy.</summary>
internal sealed class ProxiedAddress : IAsyncDisposable
{
    private readonly FreePorts _ports = new();
    private readonly int _listening;

    public ProxiedAddress() => Proxy = FaultProxy.Start(_listening = _ports.Take());

    public FaultProxy Proxy { get; }

    public void Advertise(IServiceCollection services) => DeadEnd.Advertise(services, Proxy.Port, _listening);

    public async ValueTask DisposeAsync()
    {
        await Proxy.DisposeAsync();
        _ports.Dispose();
    }
}
