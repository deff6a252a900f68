using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Daybook.Orleans.Tests.Security;

/// <summary>A connection to a replica's port. Orleans greets every connection that it gets, so silence means refusal.</summary>
internal sealed class Caller(Stream stream) : IDisposable
{
    public static async Task<Caller> PlainAsync(IHost replica) => new(await ConnectAsync(replica));

    public static async Task<bool> IsGreetedAsync(IHost replica, bool tls = false, X509Certificate2? certificate = null)
    {
        var stream = await ConnectAsync(replica);
        using var caller = new Caller(tls ? stream = new SslStream(stream) : stream);
        try
        {
            if (stream is SslStream secured)
                await secured.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
                {
                    TargetHost = "replica",
                    ClientCertificates = certificate is null ? null : [certificate],
                    RemoteCertificateValidationCallback = (_, remote, _, _) => remote?.Subject == "CN=daybook-replica",
                });
        }
        catch (Exception e) when (e is AuthenticationException or IOException)
        {
            return false;
        }
        return await caller.IsGreetedAsync();
    }

    /// <summary>Sends the length of a preamble, and never the rest.</summary>
    public async Task<bool> IsGreetedAsync()
    {
        try
        {
            await stream.WriteAsync(new byte[] { 100, 0, 0, 0 });
        }
        catch (IOException)
        {
            return false;
        }
        return await ReceivesAsync();
    }

    public void Dispose() => stream.Dispose();

    private static async Task<Stream> ConnectAsync(IHost replica)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(replica.Services.GetRequiredService<ILocalSiloDetails>().SiloAddress.Endpoint);
        return new NetworkStream(socket, ownsSocket: true);
    }

    private async Task<bool> ReceivesAsync()
    {
        try
        {
            return await stream.ReadAsync(new byte[1024]).AsTask().WaitAsync(Wait.Limit) > 0;
        }
        catch (Exception e) when (e is AuthenticationException or IOException)
        {
            return false;
        }
    }
}
