using System.Diagnostics;
using System.Net.Sockets;
using System.Threading.Channels;

namespace Daybook.Servers.Network;

/// <summary>A client's connection and the proxy's own to the server, and the bytes between them.</summary>
internal sealed class ProxyConnection(Socket client, Socket server, DirectionFaults toServer, DirectionFaults toClient)
{
    private const int ChunkBytes = 16 * 1024;
    private const int ChunksOnTheWay = 256;

    private readonly CancellationTokenSource _cut = new();
    private volatile bool _isServerDeaf;
    private volatile bool _isClientDeaf;

    private bool IsSilent => _isServerDeaf || _isClientDeaf;

    /// <summary>Passes bytes on until both sides have ended or the connection is cut.</summary>
    internal async Task RunAsync()
    {
        try
        {
            await Task.WhenAll(PassAsync(client, server, toServer), PassAsync(server, client, toClient));
            if (IsSilent)
                await Task.Delay(Timeout.Infinite, _cut.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        finally
        {
            Cut();
        }
    }

    /// <summary>Resets both sides, dropping bytes in flight.</summary>
    internal void Cut()
    {
        _cut.Cancel();
        Reset(client);
        Reset(server);
    }

    /// <summary>FIN to one side; the other direction goes on.</summary>
    internal void HalfClose(ProxyDirection direction) => ShutDown(direction == ProxyDirection.ToServer ? server : client);

    /// <summary>Drops everything in these directions from now on. Neither side learns that the other has reset the connection.</summary>
    internal void Silence(ProxyDirection[] directions)
    {
        _isServerDeaf |= directions.Contains(ProxyDirection.ToServer);
        _isClientDeaf |= directions.Contains(ProxyDirection.ToClient);
    }

    private bool IsDeaf(Socket side) => side == server ? _isServerDeaf : _isClientDeaf;

    private void PassReset()
    {
        if (!IsSilent)
            Cut();
    }

    private static void Reset(Socket socket)
    {
        try
        {
            socket.LingerState = new LingerOption(true, 0);
        }
        catch (Exception ended) when (ended is SocketException or ObjectDisposedException)
        {
        }
        socket.Dispose();
    }

    private static void ShutDown(Socket socket)
    {
        try
        {
            socket.Shutdown(SocketShutdown.Send);
        }
        catch (Exception ended) when (ended is SocketException or ObjectDisposedException)
        {
        }
    }

    private async Task PassAsync(Socket from, Socket to, DirectionFaults faults)
    {
        var onTheWay = Channel.CreateBounded<(byte[] Bytes, long Since)>(ChunksOnTheWay);
        try
        {
            await Task.WhenAll(ReadAsync(from, onTheWay.Writer), WriteAsync(onTheWay.Reader, to, faults));
        }
        catch (Exception ended) when (ended is SocketException or ObjectDisposedException or OperationCanceledException)
        {
            PassReset();
        }
    }

    private async Task ReadAsync(Socket from, ChannelWriter<(byte[] Bytes, long Since)> onTheWay)
    {
        var buffer = new byte[ChunkBytes];
        try
        {
            while (await from.ReceiveAsync(buffer, _cut.Token) is > 0 and var read)
                await onTheWay.WriteAsync((buffer[..read], Stopwatch.GetTimestamp()), _cut.Token);
        }
        catch (Exception ended) when (ended is SocketException or ObjectDisposedException)
        {
            PassReset();
        }
        finally
        {
            onTheWay.Complete();
        }
    }

    private async Task WriteAsync(ChannelReader<(byte[] Bytes, long Since)> onTheWay, Socket to, DirectionFaults faults)
    {
        await foreach (var (bytes, since) in onTheWay.ReadAllAsync(_cut.Token))
        {
            if (faults.Delay - Stopwatch.GetElapsedTime(since) is { Ticks: > 0 } rest)
                await Task.Delay(rest, _cut.Token);
            await faults.WaitUntilOpenAsync(_cut.Token);
            if (faults.Before is { } before)
                await before(bytes);
            if (IsDeaf(to))
                continue;
            var (allowed, isCut) = faults.Allow(faults.Passes?.Invoke(bytes) ?? bytes.Length);
            faults.Count(allowed); // before they go: their receiver finds them counted
            for (var sent = 0; sent < allowed;)
                sent += await to.SendAsync(bytes.AsMemory(sent, allowed - sent), _cut.Token);
            if (isCut)
                Cut();
        }
        await faults.Open.WaitAsync(_cut.Token);
        _cut.Token.ThrowIfCancellationRequested(); // a cut ends the reader too, and must arrive as a reset
        if (!IsDeaf(to))
            ShutDown(to);
    }
}
