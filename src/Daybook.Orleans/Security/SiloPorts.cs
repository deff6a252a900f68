using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Daybook.Orleans.Security;

/// <summary>Ports that the application has declared to be on a trusted network.</summary>
internal sealed record TrustedNetwork(OrleansPorts Ports);

/// <summary>Decides what protects each port of a silo or replica, and fails its start if nothing protects the gateway.</summary>
/// <param name="services">Used late, because Orleans reads its options while the container is being wired.</param>
/// <param name="isReplica">Whether the host is a replica.</param>
internal sealed class SiloPorts(IServiceProvider services, bool isReplica) : IConfigurationValidator
{
    /// <summary>What to do about silos that cannot have the book's certificate.</summary>
    public const string Remedy = "A silo without the book cannot authenticate. If the cluster has one, give all silos mutual TLS with " +
        "UseTls, or call TrustNetwork(OrleansPorts.Silo) after each OnSilos().";

    private bool? _usesCertificate;

    public bool IsReplica => isReplica;

    /// <summary>Whether the book's certificate protects the port for other silos.</summary>
    public bool UsesCertificate => _usesCertificate ??= isReplica
        || !(IsTrusted(OrleansPorts.Silo) || IsOnLaptop || ApplicationTls.IsMutual(Connections.ConfigureSiloInboundBuilder, services));

    private EndpointOptions Endpoints => services.GetRequiredService<IOptions<EndpointOptions>>().Value;

    private SiloConnectionOptions.ISiloConnectionBuilderOptions Connections =>
        services.GetRequiredService<IOptions<SiloConnectionOptions>>().Value;

    private bool IsOnLaptop => services.GetService<IHostEnvironment>()?.IsDevelopment() == true
        && IPAddress.IsLoopback(Endpoints.SiloListeningEndpoint?.Address ?? Endpoints.AdvertisedIPAddress);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: other machines could use the gateway.</exception>
    public void ValidateConfiguration()
    {
        var gateway = Endpoints.GatewayListeningEndpoint ?? new IPEndPoint(Endpoints.AdvertisedIPAddress, Endpoints.GatewayPort);
        if (gateway.Port == 0 || IPAddress.IsLoopback(gateway.Address) || IsTrusted(OrleansPorts.Gateway)
            || ApplicationTls.IsMutual(Connections.ConfigureGatewayInboundBuilder, services))
            return;
        throw new DaybookException(ErrorCode.InvalidArgument,
            $"Anyone who reaches the Orleans gateway at {gateway} could run any command and read any data. Choose one:\n" +
            "- Without Orleans clients, close it: silo.Configure<EndpointOptions>(options => options.GatewayPort = 0).\n" +
            "- Require certificates from clients: silo.UseTls(...), with RemoteCertificateMode.RequireCertificate.\n" +
            "- If only your own processes can reach the port, say so: book.TrustNetwork(OrleansPorts.Gateway).\n" +
            "- On a developer's machine, set EndpointOptions.AdvertisedIPAddress to IPAddress.Loopback.");
    }

    private bool IsTrusted(OrleansPorts port) => services.GetServices<TrustedNetwork>().Any(trusted => trusted.Ports.HasFlag(port));
}
