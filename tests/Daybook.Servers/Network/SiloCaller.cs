using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Daybook.Servers.Network;

/// <summary>Connects to the port of a silo or replica. Orleans greets every connection that it gets, so silence means refusal.</summary>
public static class SiloCaller
{
    private const string Subject = "CN=daybook-replica";

    /// <summary>Whether a loopback port greets a caller without TLS, without a certificate, or with one that only has the right name.
    /// </summary>
    public static async Task<bool> GreetsStrangersAsync(int port)
    {
        var silo = new IPEndPoint(IPAddress.Loopback, port);
        var now = DateTimeOffset.UtcNow;
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(Subject, key, HashAlgorithmName.SHA256);
        using var foreign = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        return await IsGreetedAsync(silo) || await IsGreetedAsync(silo, tls: true) || await IsGreetedAsync(silo, tls: true, foreign);
    }

    /// <summary>Sends the length of a preamble, and never the rest.</summary>
    public static async Task<bool> IsGreetedAsync(IPEndPoint silo, bool tls = false, X509Certificate2? certificate = null)
    {
        using var client = new TcpClient(silo.AddressFamily);
        await client.ConnectAsync(silo);
        await using Stream stream = tls ? new SslStream(client.GetStream()) : client.GetStream();
        try
        {
            if (stream is SslStream secured)
                await secured.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
                {
                    TargetHost = "replica",
                    ClientCertificates = certificate is null ? null : [certificate],
                    RemoteCertificateValidationCallback = (_, remote, _, _) => remote?.Subject == Subject,
                });
            await stream.WriteAsync(new byte[] { 100, 0, 0, 0 });
            return await stream.ReadAsync(new byte[1024]).AsTask().WaitAsync(Wait.Limit) > 0;
        }
        catch (Exception e) when (e is AuthenticationException or IOException)
        {
            return false;
        }
    }
}
