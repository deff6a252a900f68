using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Daybook.BookKeeper;
using Daybook.ZooKeeper;

namespace Daybook.Bookie.CommandLine;

/// <summary>How the program and its peers know each other.</summary>
/// <param name="Certificate">Its own certificate; null for plain TCP.</param>
/// <param name="Trust">Which certificates of peers are valid.</param>
/// <param name="Login">Its user in ZooKeeper; null for nobody.</param>
internal sealed record BookieSecurity(SslStreamCertificateContext? Certificate, X509ChainPolicy? Trust, ZooKeeperCredentials? Login)
{
    /// <summary>How clients must connect; null when they need not encrypt.</summary>
    public SslServerAuthenticationOptions? ForClients => Certificate is null ? null : new()
    {
        ServerCertificateContext = Certificate, CertificateChainPolicy = Trust, ClientCertificateRequired = true,
    };

    /// <summary>How to connect to bookies and to ZooKeeper; null for plain TCP.</summary>
    public SslClientAuthenticationOptions? ForServers => Certificate is null ? null
        : new() { ClientCertificateContext = Certificate, CertificateChainPolicy = Trust };

    /// <summary>How to reach ZooKeeper. With a login, nobody else has access to the nodes that are created.</summary>
    public ZooKeeperOptions ZooKeeper(string connectString)
    {
        var options = new ZooKeeperOptions(connectString) { Tls = ForServers };
        return Login is null ? options : SecurityFiles.WithLogin(options, Login);
    }
}
