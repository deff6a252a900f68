using System.Collections.Concurrent;
using Daybook.Scheduling;
using Daybook.ZooKeeper.Connecting;
using Daybook.ZooKeeper.Wire;

namespace Daybook.ZooKeeper.Sessions;

/// <summary>A session while it has a server: what is first sent, the loops that read and write, the pings.</summary>
/// <param name="session">The session.</param>
/// <param name="connection">The connection, which ends with this.</param>
/// <param name="hosts">Where to look for a server that takes writes; null when this one does.</param>
internal sealed class SessionLink(Session session, Connection connection, HostRing? hosts)
{
    private const int FlushAbove = 64 * 1024;
    private static readonly Backoff s_probeBackoff = new(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(60));
    private readonly TimeProvider _time = session.Options.Time;
    private readonly ConcurrentQueue<long> _pings = new();
    private volatile bool _isPingDue;
    private int _watchesToSet;

    /// <summary>Serves until the connection breaks; the exception is the cause.</summary>
    public async Task ServeAsync(CancellationToken cancellationToken)
    {
        Prime();
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        List<Task> loops = [connection.ReadAllAsync(Take, over.Token), WriteAsync(over.Token), WatchTheClockAsync(over.Token)];
        if (hosts is not null)
            loops.Add(FindWritableAsync(hosts, over.Token));
        var first = await Task.WhenAny(loops).ConfigureAwait(false);
        await session.Options.Scheduler.CancelAsync(over).ConfigureAwait(false);
        await connection.CloseAsync().ConfigureAwait(false);
        await Task.WhenAll(loops).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        // The server's last answer outweighs the close that followed it.
        var why = loops[0].Exception?.InnerException is SessionEndedException ? loops[0] : first;
        await why.ConfigureAwait(false);
        throw new IOException("The connection ended.");
    }

    /// <summary>Credentials, then watches, then waiting requests (invariant C3).</summary>
    private void Prime()
    {
        session.Watches.InFlight.Clear();
        ZooKeeperCredentials[] known;
        lock (session.Credentials)
            known = [.. session.Credentials];
        foreach (var credentials in known)
            connection.Write(Xid.Auth, OpCode.Auth, AuthBody(credentials));
        var batches = WatchBatches.Of(session.Watches.Paths(), session.Servers, session.LastZxid);
        _watchesToSet = batches.Count;
        foreach (var (operation, body) in batches)
            connection.Write(Xid.SetWatches, operation, body.Span);
    }

    public static byte[] AuthBody(ZooKeeperCredentials credentials) =>
        new JuteWriter().Int(0).Text(credentials.Scheme).Buffer(credentials.Value.Span).Written.ToArray();

    private async Task WriteAsync(CancellationToken cancellationToken)
    {
        await connection.FlushAsync(cancellationToken).ConfigureAwait(false);
        var requests = session.Requests;
        Func<bool> hasWork = () => !requests.IsEmpty || _isPingDue;
        while (true)
        {
            await requests.Filled.WaitForAsync(hasWork, cancellationToken).ConfigureAwait(false);
            // Callers that were answered together ask again together, and the server flushes its log once for all of them.
            await session.Options.Scheduler.YieldAsync().ConfigureAwait(false);
            while (requests.TryTake(out var request))
            {
                PingIfDue();
                Send(request);
                if (connection.Unflushed > FlushAbove)
                    await connection.FlushAsync(cancellationToken).ConfigureAwait(false);
            }
            PingIfDue();
            await connection.FlushAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private void PingIfDue()
    {
        if (!_isPingDue)
            return;
        _isPingDue = false;
        _pings.Enqueue(session.Clock.Sent());
        connection.Write(Xid.Ping, OpCode.Ping, []);
    }

    private void Send(Request request)
    {
        if (request.IsAbandoned || !request.TakeBody())
            return;
        request.SentAt = session.Clock.Sent();
        if (request.Operation == OpCode.Auth)
        {
            connection.Write(Xid.Auth, OpCode.Auth, request.Body.Span);
            return;
        }
        session.Requests.Sending(request);
        connection.Write(request.Xid, request.Operation, request.Body.Span);
    }

    private void Take(ReadOnlySpan<byte> frame)
    {
        session.Clock.Heard();
        var reader = new JuteReader(frame);
        var (xid, zxid, error) = (reader.Int(), reader.Long(), (ZooKeeperError)reader.Int());
        switch (xid)
        {
            case Xid.Ping:
                session.Clock.Renewed(_pings.TryDequeue(out var sentAt) ? sentAt
                    : throw new MalformedFrameException("Received a ping response, but no ping was sent."));
                break;
            case Xid.Auth when error != ZooKeeperError.None:
                throw SessionEndedException.AuthFailed();
            case Xid.Auth:
                break;
            case Xid.SetWatches when error != ZooKeeperError.None:
                throw new IOException($"The server did not restore the watches: {error}.");
            case Xid.SetWatches:
                if (--_watchesToSet == 0)
                    session.Watches.Resync();
                break;
            case Xid.Notification:
                Notify(ref reader);
                break;
            default:
                Reply(session.Requests.Replied(xid), zxid, error, ref reader);
                break;
        }
    }

    private void Reply(Request request, long zxid, ZooKeeperError error, ref JuteReader reader)
    {
        session.Seen(zxid);
        session.Clock.Renewed(request.SentAt);
        if (error == ZooKeeperError.None && request.Operation is OpCode.Multi or OpCode.SetData or OpCode.Create2 or OpCode.Delete)
            session.Clock.Committed(request.SentAt);
        try
        {
            request.Answer(error, ref reader);
        }
        catch (MalformedFrameException e)
        {
            request.Fail(new ZooKeeperException(ZooKeeperError.ConnectionLoss, request.Path, e.Message, isOutcomeUnknown: true, e));
            throw;
        }
    }

    private void Notify(ref JuteReader reader)
    {
        var type = reader.Int();
        reader.Int();
        if (session.Servers.ToClient(reader.Text()) is { } path
            && type is >= (int)WatchEventType.Created and <= (int)WatchEventType.ChildrenChanged)
            session.Watches.Notify(new WatchEvent((WatchEventType)type, path));
    }

    private async Task WatchTheClockAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await session.Options.Scheduler.DelayAsync(session.Clock.PingAfter / 4, _time, cancellationToken).ConfigureAwait(false);
            if (session.Clock.IsServerSilent)
                throw new TimeoutException($"The server was silent for {session.Clock.ReadTimeout}.");
            if (!session.Clock.IsPingDue)
                continue;
            _isPingDue = true;
            session.Requests.Filled.Raise();
        }
    }

    private async Task FindWritableAsync(HostRing others, CancellationToken cancellationToken)
    {
        for (var round = 1; ; round++)
        {
            await session.Options.Scheduler.DelayAsync(s_probeBackoff.After(round), _time, cancellationToken).ConfigureAwait(false);
            foreach (var host in others.Others())
            {
                if (!await ReadWriteProbe.TakesWritesAsync(host, session.Options.Tls, session.Clock.ReadTimeout, _time,
                    cancellationToken).ConfigureAwait(false))
                    continue;
                others.Prefer(host);
                throw new IOException($"{host.Host}:{host.Port} takes writes.");
            }
        }
    }
}
