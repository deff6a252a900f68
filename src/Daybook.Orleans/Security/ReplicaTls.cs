using System.Buffers;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Daybook.Diagnostics;
using Daybook.Orleans.Supervision;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Connections.Security;

namespace Daybook.Orleans.Security;

/// <summary>
/// Puts the connections between replicas into mutual TLS with the book's certificate. It is configured last, so it runs inside any TLS of
/// the application, and sees the same first bytes with and without that.
/// </summary>
internal sealed partial class ReplicaTls(IServiceProvider services, [ClusterClock] TimeProvider time, ILogger<ReplicaTls> log)
    : IPostConfigureOptions<SiloConnectionOptions>
{
    private static readonly TimeSpan s_firstBytesTimeout = TimeSpan.FromSeconds(10);

    private readonly ILogger _log = SafeLogger.Of(log);
    private readonly ConditionLog _refusals = new(time);

    /// <summary>Resolved late, because Orleans reads its options while the container is being wired.</summary>
    private ReplicaTrust Trust => field ??= (ReplicaTrust)services.GetService(typeof(ReplicaTrust))!;

    public void PostConfigure(string? name, SiloConnectionOptions options)
    {
        options.ConfigureSiloInboundConnection(builder => builder.Use(next => connection => AcceptAsync(connection, next)));
        options.ConfigureSiloOutboundConnection(builder => builder.Use(next => connection => ConnectAsync(connection, next)));
    }

    private async Task AcceptAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        if (await StartsWithTlsAsync(connection).ConfigureAwait(false) is not { } isTls)
            return; // only a check whether the port is open
        var terms = await Trust.CurrentAsync().ConfigureAwait(false);
        if (terms.Certificate is null)
            return; // this replica is starting
        if (!isTls || !await RunAsync(connection, next, terms, isServer: true).ConfigureAwait(false))
            Refuse(connection);
    }

    private async Task ConnectAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        if (!await RunAsync(connection, next, await Trust.CurrentAsync().ConfigureAwait(false), isServer: false).ConfigureAwait(false))
            throw new ConnectionAbortedException($"{connection.RemoteEndPoint} has not authenticated as a replica of this book.");
    }

    /// <returns>When the connection ends: whether it was allowed.</returns>
    private static async Task<bool> RunAsync(ConnectionContext connection, ConnectionDelegate next, Terms terms, bool isServer)
    {
        if (terms.Certificate is not { } certificate)
            return false;
        var isAllowed = false;
        var builder = new ConnectionBuilder(NoServices.Instance);
        (isServer ? (Action<TlsOptions>)builder.UseServerTls : builder.UseClientTls)(OptionsOf(certificate));
        builder.Run(async allowed =>
        {
            isAllowed = true;
            using var closing = terms.Ended.Register(allowed.Abort);
            await next(allowed).ConfigureAwait(false);
        });
        await builder.Build()(connection).ConfigureAwait(false);
        return isAllowed;
    }

    private static TlsOptions OptionsOf(X509Certificate2 certificate) => new()
    {
        LocalCertificate = certificate,
        ClientCertificateMode = RemoteCertificateMode.RequireCertificate,
        RemoteCertificateMode = RemoteCertificateMode.RequireCertificate,
        RemoteCertificateValidation = (remote, _, _) => remote.RawDataMemory.Span.SequenceEqual(certificate.RawDataMemory.Span),
        OnAuthenticateAsServer = static (_, options) =>
        {
            var server = (SslServerAuthenticationOptions)options.SslServerAuthenticationOptions;
            (server.CertificateChainPolicy, server.AllowTlsResume) = (OfflinePolicy(), false);
        },
        OnAuthenticateAsClient = static (_, options) =>
        {
            var client = (SslClientAuthenticationOptions)options.SslClientAuthenticationOptions;
            (client.TargetHost, client.CertificateChainPolicy, client.AllowTlsResume) = ("daybook-replica", OfflinePolicy(), false);
        },
    };

    /// <summary>A stranger's certificate must not make this process fetch the addresses in it.</summary>
    private static X509ChainPolicy OfflinePolicy() => new()
    {
        TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck, DisableCertificateDownloads = true,
    };

    /// <summary>TLS starts with a handshake record. Orleans starts with a length of at most 1,024, whose third byte is zero.</summary>
    /// <returns>Null if the other end sends nothing.</returns>
    private async Task<bool?> StartsWithTlsAsync(ConnectionContext connection)
    {
        using var timeout = new CancellationTokenSource(s_firstBytesTimeout, time);
        try
        {
            var bytes = (await connection.Transport.Input.ReadAtLeastAsync(3, timeout.Token).ConfigureAwait(false)).Buffer;
            bool? isTls = bytes.Length < 3 ? null : bytes.Slice(0, 3).ToArray() is [0x16, 0x03, not 0];
            connection.Transport.Input.AdvanceTo(bytes.Start);
            return isTls;
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            return null;
        }
    }

    private void Refuse(ConnectionContext connection)
    {
        if (_refusals.Observe(out var episode))
            LogRefused(connection.RemoteEndPoint?.ToString(), episode.Count);
    }

    [LoggerMessage(1447, LogLevel.Warning,
        "A connection from {Address} was refused, because it did not authenticate as a replica of this book ({Count} so far)")]
    private partial void LogRefused(string? address, long count);

    /// <summary>Gives Orleans' TLS no logger, because it logs every failed handshake with a stack trace.</summary>
    private sealed class NoServices : IServiceProvider
    {
        public static NoServices Instance { get; } = new();

        public object? GetService(Type serviceType) => null;
    }
}
