using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Daybook.BookKeeper;
using Daybook.Hosting;
using Daybook.Orleans.Silo;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Processes;
using Daybook.ZooKeeper;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using Orleans.Connections.Security;

namespace Daybook.Orleans.Tests.Security;

/// <summary>Two silos with a book, on servers that admit only clients with a certificate and a login,
/// all set up as docs/deploy/security.md says.</summary>
public sealed class SecuredSilos : IAsyncDisposable
{
    private readonly FreePorts _ports = new();
    private readonly SecuredCluster _servers;
    private readonly X509Certificate2 _certificate;
    private readonly List<IHost> _hosts = [];

    private SecuredSilos(SecuredCluster servers) => (_servers, _certificate) = (servers, servers.Authority.Issue("silo"));

    /// <summary>How the silos reach ZooKeeper.</summary>
    public ZooKeeperOptions ZooKeeper => new(_servers.ConnectString)
    {
        Tls = Tls(),
        Credentials = [ZooKeeperCredentials.Sasl(SecuredCluster.User, SecuredCluster.Password)],
        Acl = [new(ZooKeeperPermissions.All, "sasl", SecuredCluster.User),
            new(ZooKeeperPermissions.Read, "sasl", SecuredCluster.ClientUser)],
    };

    /// <summary>What the silos log.</summary>
    public LogLines Log { get; } = new();

    public static async Task<SecuredSilos> StartAsync()
    {
        var silos = new SecuredSilos(await SecuredCluster.StartAsync(3));
        try
        {
            await silos.AddSiloAsync();
            await silos.AddSiloAsync();
            return silos;
        }
        catch
        {
            await silos.DisposeAsync();
            throw;
        }
    }

    /// <summary>A client of the silos.</summary>
    /// <param name="secure">Sets up its connections to silos.</param>
    public async Task<IDaybook> ConnectAsync(Action<IClientBuilder> secure)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.UseOrleansClient(client => secure(client
            .UseDaybookClustering(
                ZooKeeper with { Credentials = [ZooKeeperCredentials.Sasl(SecuredCluster.ClientUser, SecuredCluster.Password)] })
            .Configure<ClusterOptions>(Name)
            .UseConnectionRetryFilter((_, _) => Task.FromResult(false))));
        builder.AddDaybookClient(book => book.AddHandlers(typeof(PurseHandlers)));
        return (await StartAsync(builder)).Services.GetRequiredService<IDaybook>();
    }

    /// <summary>Has Orleans admit only peers with a certificate of the authority.</summary>
    public void Secure(TlsOptions options)
    {
        options.LocalCertificate = _certificate;
        options.OnAuthenticateAsServer = (_, server) =>
            ((SslServerAuthenticationOptions)server.SslServerAuthenticationOptions).CertificateChainPolicy = _servers.Authority.Trust;
        options.OnAuthenticateAsClient = (_, client) =>
        {
            client.TargetHost = "localhost";
            ((SslClientAuthenticationOptions)client.SslClientAuthenticationOptions).CertificateChainPolicy = _servers.Authority.Trust;
        };
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var host in _hosts.AsEnumerable().Reverse())
        {
            await host.StopAsync();
            host.Dispose();
        }
        _certificate.Dispose();
        await _servers.DisposeAsync();
        _ports.Dispose();
    }

    private async Task AddSiloAsync()
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders().AddProvider(Log);
        builder.UseOrleans(silo => silo
            .UseDaybookClustering(ZooKeeper)
            .UseTls(Secure)
            .Configure<ClusterOptions>(Name)
            .Configure<EndpointOptions>(
                options => (options.AdvertisedIPAddress, options.SiloPort, options.GatewayPort) = (IPAddress.Loopback, _ports.Take(),
                    _ports.Take())));
        builder.AddDaybook(book => book
            .UseBookKeeper(new BookKeeperOptions(ZooKeeper) { Tls = Tls() })
            .AddHandlers(typeof(PurseHandlers)).OnSilos());
        await StartAsync(builder);
    }

    private async Task<IHost> StartAsync(HostApplicationBuilder builder)
    {
        var host = builder.Build();
        try
        {
            await host.StartAsync();
        }
        catch
        {
            host.Dispose();
            throw;
        }
        _hosts.Add(host);
        return host;
    }

    private SslClientAuthenticationOptions Tls() =>
        new() { ClientCertificates = [_certificate], CertificateChainPolicy = _servers.Authority.Trust };

    private static void Name(ClusterOptions options) => options.ClusterId = options.ServiceId = "purses";
}
