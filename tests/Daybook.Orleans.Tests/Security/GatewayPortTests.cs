using System.Net;
using Daybook.Core.Log;
using Daybook.Hosting;
using Daybook.Orleans.Security;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using Orleans.Connections.Security;

namespace Daybook.Orleans.Tests.Security;

/// <summary>A gateway that other machines can reach needs TLS or a trusted network. These hosts are not started, so none listens.</summary>
public sealed class GatewayPortTests
{
    [Theory]
    [InlineData(false, OrleansPorts.None, null)]
    [InlineData(true, OrleansPorts.None, null)]
    [InlineData(false, OrleansPorts.Silo, null)]
    [InlineData(false, OrleansPorts.None, RemoteCertificateMode.NoCertificate)]
    [InlineData(false, OrleansPorts.None, RemoteCertificateMode.AllowCertificate)]
    public void Open_gateway_fails_the_start(bool isReplica, OrleansPorts trusted, RemoteCertificateMode? tls)
    {
        using var host = Build(isReplica, trusted, tls);

        var refused = Assert.Throws<DaybookException>(host.Services.GetServices<IHostedService>);

        Assert.Contains("gateway at 0.0.0.0:30000", refused.Message, StringComparison.Ordinal);
        Assert.Contains("TrustNetwork(OrleansPorts.Gateway)", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(OrleansPorts.Gateway, null, true)]
    [InlineData(OrleansPorts.Gateway, RemoteCertificateMode.NoCertificate, true)]
    [InlineData(OrleansPorts.None, RemoteCertificateMode.RequireCertificate, false)]
    public void Gateway_with_mutual_TLS_or_on_a_trusted_network_is_accepted(OrleansPorts trusted, RemoteCertificateMode? tls, bool ofBook)
    {
        using var host = Build(isReplica: false, trusted, tls);
        var ports = host.Services.GetRequiredService<SiloPorts>();

        ports.ValidateConfiguration();

        Assert.Equal(ofBook, ports.UsesCertificate);
    }

    private static IHost Build(bool isReplica, OrleansPorts trusted, RemoteCertificateMode? tls)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleans(silo =>
        {
            if (!isReplica)
                silo.UseLocalhostClustering();
            silo.Configure<EndpointOptions>(options => options.GatewayListeningEndpoint = new(IPAddress.Any, 30000));
            if (tls is { } mode)
                silo.UseTls(ReplicaSecret.New(Guid.NewGuid()).Load(), options => options.RemoteCertificateMode = mode);
        });
        builder.AddDaybook(book => (isReplica ? book.UseMemory().OnReplicas() : book.UseMemory().OnSilos()).TrustNetwork(trusted));
        return builder.Build();
    }
}
