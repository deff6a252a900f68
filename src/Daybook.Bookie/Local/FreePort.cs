using System.Net;
using System.Net.Sockets;

namespace Daybook.Bookie.Local;

/// <summary>Free ports of the loopback address.</summary>
internal static class FreePort
{
    // The kernel takes the ports of outgoing connections from above.
    private const int First = 10_000;
    private const int Count = 10_000;

    private static int s_next = Environment.ProcessId * 97;

    /// <summary>A port on which nothing listens. Processes that start together begin to look at different ones.</summary>
    public static int Find()
    {
        while (true)
        {
            var port = First + (Interlocked.Increment(ref s_next) & int.MaxValue) % Count;
            if (IsFree(port))
                return port;
        }
    }

    public static bool IsFree(int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.AddressAlreadyInUse or SocketError.AccessDenied)
        {
            return false;
        }
    }
}
