using System.Buffers;
using System.Net;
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
/// Puts the connections between replicas or silos into mutual TLS with the book's certificate. It is configured last, so it runs inside any
/// TLS of the application, and sees the same first bytes with and without that.
/// </summary>
internal sealed partial class ReplicaTls(
    IServiceProvider services, SiloPorts ports, [ClusterClock] TimeProvider time, ILogger<ReplicaTls> log)
    : IPostConfigureOptions<SiloConnectionOptions>
{
    /// <summary>A single handshake may fail because the certificate is just being replaced.</summary>
    private const int StrangersUntilRefusal = 2;

    private static readonly TimeSpan s_firstBytesTimeout = TimeSpan.FromSeconds(10);

    private readonly ILogger _log = SafeLogger.Of(log);
    private readonly ConditionLog _refusals = new(time);
    private volatile EndPoint? _stranger;
    private volatile bool _hasPeer;
    private int _strangers;

    /// <summary>Why a starting silo cannot join: it has reached only strangers. Null otherwise.</summary>
    public DaybookException? Refusal => _hasPeer || Volatile.Read(ref _strangers) < StrangersUntilRefusal ? null : new(ErrorCode.OtherBook,
        $"This silo cannot join the cluster, because the silo at {_stranger} does not use the certificate of its book. Give all silos " +
        $"the same store, the same environment, and the same calls of UseTls and TrustNetwork. {SiloPorts.Remedy}");

    /// <summary>Resolved late, because Orleans reads its options while the container is being wired.</summary>
    private ReplicaTrust Trust => field ??= (ReplicaTrust)services.GetService(typeof(ReplicaTrust))!;

    private string Advice => ports.IsReplica ? "" : SiloPorts.Remedy;

    public void PostConfigure(string? name, SiloConnectionOptions options)
    {
        options.ConfigureSiloInboundConnection(builder =>
            builder.Use(next => ports.UsesCertificate ? connection => AcceptAsync(connection, next) : next));
        options.ConfigureSiloOutboundConnection(builder =>
            builder.Use(next => ports.UsesCertificate ? connection => ConnectAsync(connection, next) : next));
    }

    private async Task AcceptAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        if (await StartsWithTlsAsync(connection).ConfigureAwait(false) is not { } isTls)
            return; // only a check whether the port is open
        var terms = await Trust.CurrentAsync().ConfigureAwait(false);
        if (terms is { IsOpen: false, Certificate: null })
            return; // this process is starting
        using var handshake = new Handshake();
        if (isTls || terms.IsOpen)
            await RunAsync(connection, next, terms, handshake, isServer: true).ConfigureAwait(false);
        if (!handshake.IsAllowed)
            Refuse(connection);
    }

    private async Task ConnectAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var terms = await Trust.CurrentAsync().ConfigureAwait(false);
        using var handshake = new Handshake();
        if (terms is not { IsOpen: false, Certificate: null })
            await RunAsync(connection, next, terms, handshake, isServer: false).ConfigureAwait(false);
        if (handshake.IsStranger)
        {
            _stranger = connection.RemoteEndPoint;
            Interlocked.Increment(ref _strangers);
        }
        if (!handshake.IsAllowed)
            throw new ConnectionAbortedException($"{connection.RemoteEndPoint} has not authenticated as a member of this book. {Advice}");
    }

    /// <summary>Returns when the connection ends.</summary>
    private Task RunAsync(ConnectionContext connection, ConnectionDelegate next, Terms terms, Handshake handshake, bool isServer)
    {
        var builder = new ConnectionBuilder(handshake);
        if (terms.Certificate is { } certificate)
            (isServer ? (Action<TlsOptions>)builder.UseServerTls : builder.UseClientTls)(OptionsOf(certificate));
        builder.Run(async allowed =>
        {
            handshake.IsAllowed = true;
            _hasPeer = true;
            using var closing = terms.Ended.Register(allowed.Abort);
            await next(allowed).ConfigureAwait(false);
        });
        return builder.Build()(connection);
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
            LogRefused(connection.RemoteEndPoint?.ToString(), episode.Count, Advice);
    }

    [LoggerMessage(1447, LogLevel.Warning,
        "A connection from {Address} was refused, because it did not authenticate as a member of this book ({Count} so far). {Advice}")]
    private partial void LogRefused(string? address, long count, string advice);
}
