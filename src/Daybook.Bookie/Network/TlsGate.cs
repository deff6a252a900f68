using System.Buffers;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Daybook.BookKeeper.Wire;
using Daybook.BookKeeper.Wire.Proto;
using Daybook.BookKeeper.Wire.V3;
using Daybook.Diagnostics;

namespace Daybook.Bookie.Network;

/// <summary>
/// Admits clients that encrypt and have a certificate: START_TLS must be their first request, as of Apache's clients with TLS switched on.
/// The handshake follows on the same connection.
/// </summary>
/// <param name="options">The certificates.</param>
/// <param name="log">Receives a line a minute for each reason for which clients are refused.</param>
/// <param name="time">The clock.</param>
internal sealed class TlsGate(SslServerAuthenticationOptions options, Action<string> log, TimeProvider time)
{
    private const int LongestRequest = 1024;
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(10);

    private readonly ConditionLog<int> _refusals = new(time);

    /// <summary>Encrypts a new connection.</summary>
    /// <returns>Null when the client is refused.</returns>
    public async Task<Stream?> AdmitAsync(Socket socket, CancellationToken stop)
    {
        using var late = new CancellationTokenSource(s_patience, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, stop);
        var plain = new NetworkStream(socket);
        var encrypted = new SslStream(plain);
        try
        {
            await StartAsync(plain, either.Token).ConfigureAwait(false);
            await encrypted.AuthenticateAsServerAsync(options, either.Token).ConfigureAwait(false);
            return encrypted;
        }
        catch (Exception e) when (e is AuthenticationException or MalformedFrameException or IOException or OperationCanceledException)
        {
            if (!stop.IsCancellationRequested && _refusals.Observe(KindOf(e), out var refusals))
                log($"a client at {socket.RemoteEndPoint} was refused: {e.Message}" +
                    (refusals.Count > 1 ? $" ({refusals.Count} such refusals so far)" : ""));
            await encrypted.DisposeAsync().ConfigureAwait(false);
            return null;
        }
    }

    /// <summary>Tells reasons apart by their wording, without the numbers in it. Clients cannot make the set grow without bound.</summary>
    private static int KindOf(Exception reason) =>
        string.Concat(reason.Message.Where(char.IsLetter)).GetHashCode(StringComparison.Ordinal) & ushort.MaxValue;

    private static async Task StartAsync(Stream plain, CancellationToken cancellationToken)
    {
        var prefix = new byte[Frames.PrefixSize];
        await plain.ReadExactlyAsync(prefix, cancellationToken).ConfigureAwait(false);
        var frame = new byte[Frames.ReadLength(prefix, LongestRequest)];
        await plain.ReadExactlyAsync(frame, cancellationToken).ConfigureAwait(false);
        var header = V3Request.Decode(frame).Header;
        if (header.Operation != OperationType.StartTls)
            throw new MalformedFrameException($"it requested {header.Operation} without encrypting the connection");
        var answer = new ArrayBufferWriter<byte>();
        V3Requests.Write(answer, new Response
        {
            Header = new BKPacketHeader { Version = ProtocolVersion.VersionThree, Operation = OperationType.StartTls,
                TxnId = header.Transaction },
            Status = StatusCode.Eok,
            StartTLSResponse = new StartTLSResponse(),
        });
        await plain.WriteAsync(answer.WrittenMemory, cancellationToken).ConfigureAwait(false);
    }
}
