using System.Net;
using System.Net.Sockets;
using Daybook.Bookie.Serving;
using Daybook.Scheduling;

namespace Daybook.Bookie.Network;

/// <summary>Accepts connections.</summary>
internal sealed class BookieServer : IAsyncDisposable
{
    /// <summary>The maximum number of connections; more are closed immediately.</summary>
    private const int MostConnections = 5_000;

    private readonly Socket _listener;
    private readonly LedgerService _service;
    private readonly int _maxFrame;
    private readonly TlsGate? _gate;
    private readonly CancellationTokenSource _stop = new();
    private readonly Signal _left;
    private readonly Task _accepting;
    private int _connections;

    /// <param name="address">Where to listen.</param>
    /// <param name="service">Answers the requests.</param>
    /// <param name="maxFrame">The length of the longest frame.</param>
    /// <param name="gate">Admits clients; null for all, over plain TCP.</param>
    /// <exception cref="SocketException">The address is in use, or does not belong to this machine.</exception>
    public BookieServer(IPEndPoint address, LedgerService service, int maxFrame, TlsGate? gate = null)
    {
        (_service, _maxFrame, _gate, _left) = (service, maxFrame, gate, new Signal(service.Scheduler));
        _listener = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            _listener.Bind(address);
            _listener.Listen(512);
        }
        catch
        {
            _listener.Dispose();
            throw;
        }
        _accepting = AcceptAsync();
    }

    /// <summary>The endpoint it listens on.</summary>
    public IPEndPoint Address => (IPEndPoint)_listener.LocalEndPoint!;

    public async ValueTask DisposeAsync()
    {
        await _service.Scheduler.CancelAsync(_stop).ConfigureAwait(false);
        _listener.Dispose();
        await _accepting.ConfigureAwait(false);
        await _left.WaitForAsync(() => Volatile.Read(ref _connections) == 0).ConfigureAwait(false);
        _stop.Dispose();
    }

    private async Task AcceptAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                var socket = await _listener.AcceptAsync(_stop.Token).ConfigureAwait(false);
                if (Volatile.Read(ref _connections) >= MostConnections)
                    _ = CleanClose.RunAsync(socket, TimeSpan.FromSeconds(1), _service.Time);
                else
                    _ = ServeAsync(socket);
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException or ObjectDisposedException)
            {
                // A client that disconnected before it was accepted, or the server is stopping.
            }
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        socket.NoDelay = true;
        Interlocked.Increment(ref _connections);
        var stream = _gate is null ? new NetworkStream(socket)
            : await _gate.AdmitAsync(socket, _stop.Token).ConfigureAwait(false);
        if (stream is null)
        {
            socket.Dispose();
        }
        else
        {
            await new BookieConnection(socket, stream, _service, _maxFrame).RunAsync(_stop.Token).ConfigureAwait(false);
            await stream.DisposeAsync().ConfigureAwait(false);
        }
        Interlocked.Decrement(ref _connections);
        _left.Raise();
    }
}
