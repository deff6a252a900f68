using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Daybook.Servers.Network;

namespace Daybook.Servers.ZooKeeper;

/// <summary>
/// Ends sessions on a server at the moment that a test chooses, as their expiry would: it resumes each on a second connection and closes
/// it. Sessions can then be too long to expire by chance, and the test does not wait for them.
/// </summary>
public sealed class SessionExpiry
{
    private const int PasswordBytes = 16;
    private const int ConnectReplyBytes = 41;
    private const int CloseSession = -11;

    /// <summary>How long a resumed session lives on if the server is killed before it is closed.</summary>
    private const int ResumeMilliseconds = 20_000;

    private readonly ConcurrentDictionary<long, byte[]> _passwords = new();
    private readonly ZooKeeperServer _server;

    /// <summary>Records the sessions that a server grants through a proxy from now on, also those of other processes.</summary>
    public SessionExpiry(ZooKeeperServer server, FaultProxy network) => (_server, network.BeforeClients) = (server, RecordAsync);

    /// <summary>Ends one session, unless it has ended already. Its ephemeral nodes are gone when this returns.</summary>
    /// <exception cref="IOException">The server closed the connection.</exception>
    /// <exception cref="SocketException">The server does not run.</exception>
    public static async Task ExpireAsync(ZooKeeperServer server, long session, byte[] password)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, server.Port);
        var stream = client.GetStream();
        byte[] connect = [.. Int(0), .. Long(0), .. Int(ResumeMilliseconds), .. Long(session),
            .. Int(password.Length), .. password, 0];
        if (BinaryPrimitives.ReadInt32BigEndian((await AskAsync(stream, connect)).AsSpan(4)) > 0)
            await AskAsync(stream, [.. Int(1), .. Int(CloseSession)]);
    }

    /// <summary>Ends every recorded session. Clients that live on must be cut off first, or they take their sessions back.</summary>
    public async Task ExpireAllAsync()
    {
        foreach (var session in _passwords.Keys)
        {
            if (_passwords.TryRemove(session, out var password))
                await ExpireAsync(_server, session, password);
        }
    }

    private static async Task<byte[]> AskAsync(Stream stream, byte[] request)
    {
        await stream.WriteAsync((byte[])[.. Int(request.Length), .. request]);
        var length = new byte[4];
        await stream.ReadExactlyAsync(length);
        var reply = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
        await stream.ReadExactlyAsync(reply);
        return reply;
    }

    private static byte[] Int(int value) => BitConverter.GetBytes(IPAddress.HostToNetworkOrder(value));

    private static byte[] Long(long value) => BitConverter.GetBytes(IPAddress.HostToNetworkOrder(value));

    /// <summary>The reply to a connect request comes alone: length, protocol 0, timeout, session, password, read-only flag.</summary>
    private Task RecordAsync(ReadOnlyMemory<byte> bytes)
    {
        var frame = bytes.Span;
        if (frame.Length == ConnectReplyBytes && frame.StartsWith((byte[])[.. Int(ConnectReplyBytes - 4), .. Int(0)])
            && BinaryPrimitives.ReadInt64BigEndian(frame[12..]) is not 0 and var session)
            _passwords[session] = frame.Slice(24, PasswordBytes).ToArray();
        return Task.CompletedTask;
    }
}
