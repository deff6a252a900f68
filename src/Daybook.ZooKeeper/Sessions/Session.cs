using System.Net.Sockets;
using System.Security.Authentication;
using Daybook.Scheduling;
using Daybook.ZooKeeper.Connecting;
using Daybook.ZooKeeper.Telemetry;
using Daybook.ZooKeeper.Watches;
using Daybook.ZooKeeper.Wire;

namespace Daybook.ZooKeeper.Sessions;

/// <summary>
/// One session from its first connection to its end, over as many connections as it takes. After the end it is of no more use, and nothing
/// of it is used again (invariant C4).
/// </summary>
internal sealed class Session : IAsyncDisposable
{
    private const string NoAnswer = "no response in time";
    private static readonly TimeSpan s_longestPause = TimeSpan.FromSeconds(1);
    private readonly ZooKeeperOptions _options;
    private readonly HostRing _hosts;
    private readonly SessionLog _log;
    private readonly Random _random;
    private readonly CancellationTokenSource _ended = new();
    private readonly SessionStates _states;
    private readonly CancellationTokenSource _closing = new();
    private readonly Promise<bool> _established;
    private readonly Task _running;
    private SessionIdentity _identity = SessionIdentity.None;
    private long _lastZxid;
    private readonly long _started;
    private long _connections;
    private string _lastRefusal = "";
    private volatile bool _leaving;

    public Session(ZooKeeperOptions options, ConnectString servers, SessionLog log)
    {
        (_options, Servers, _log) = (options, servers, log);
        _states = new SessionStates(options.Scheduler, _ended);
        _established = new Promise<bool>(options.Scheduler);
        _random = options.Scheduler.NewRandom();
        _hosts = new HostRing(servers.Hosts, _random);
        _started = options.Time.GetTimestamp();
        Clock = new SessionClock(options.Time);
        Credentials = [.. options.Credentials.Where(credentials => !credentials.IsSasl)];
        Requests = new RequestQueue(options.Scheduler);
        _running = RunAsync();
    }

    public ConnectString Servers { get; }

    public SessionClock Clock { get; }

    public WatchTable Watches { get; } = new();

    public RequestQueue Requests { get; }

    public SessionStates States => _states;

    /// <summary>Sent to every server that the session connects to, after the login by SASL.</summary>
    public List<ZooKeeperCredentials> Credentials { get; }

    public long Id => Identity.Id;

    /// <summary>What resumes the session on any server.</summary>
    public SessionIdentity Identity => Volatile.Read(ref _identity);

    /// <summary>How many connections the session has had; counted before the state shows the new one.</summary>
    public long Connections => Volatile.Read(ref _connections);

    /// <summary>The newest transaction this session has seen.</summary>
    public long LastZxid => Volatile.Read(ref _lastZxid);

    /// <summary>Waits for the first connection.</summary>
    public Task EstablishedAsync => _established.Task;

    public ZooKeeperOptions Options => _options;

    /// <summary>Notes the newest transaction; it never goes back (invariant C7).</summary>
    public void Seen(long zxid)
    {
        if (zxid > LastZxid)
            Volatile.Write(ref _lastZxid, zxid);
    }

    /// <summary>Authenticates further, now and on every later connection.</summary>
    public void Authenticate(ZooKeeperCredentials credentials)
    {
        lock (Credentials)
            Credentials.Add(credentials);
        Requests.Add(new Request<bool>(_options.Scheduler, OpCode.Auth, null, SessionLink.AuthBody(credentials),
            static (ref JuteReader _) => true));
    }

    /// <summary>The session is being closed: no further connection is opened, and the loss of this one is not reported.</summary>
    public void Leave() => _leaving = true;

    /// <summary>Ends the session here; the caller has closed it at the server, if it could be reached.</summary>
    public async ValueTask DisposeAsync()
    {
        await _options.Scheduler.CancelAsync(_closing).ConfigureAwait(false);
        await _running.ConfigureAwait(false);
    }

    private async Task RunAsync()
    {
        await _options.Scheduler.YieldAsync().ConfigureAwait(false);
        try
        {
            while (true)
            {
                await ConnectAndServeAsync().ConfigureAwait(false);
                if (Clock.IsExpired)
                    throw SessionEndedException.Expired($"no server was reached for {Clock.Timeout * 4 / 3}.");
                if (!_established.IsSettled && TimeLeft <= TimeSpan.Zero)
                    throw Unreachable();
                if (_hosts.IsRoundDone)
                    await PauseAsync().ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            End(SessionEndedException.Closed());
        }
        catch (SessionEndedException end)
        {
            End(end);
        }
        catch (Exception e)
        {
            // A callback of the options threw, for example. No caller may wait for its answer for ever.
            End(SessionEndedException.Failed(e));
        }
    }

    /// <summary>Tries one server, and serves on it until the connection breaks.</summary>
    private async Task ConnectAndServeAsync()
    {
        var host = _hosts.Next();
        string reason;
        try
        {
            using var limit = new CancellationTokenSource(ConnectLimit(), _options.Time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, _closing.Token);
            var (connection, reply) = await EstablishAsync(host, either.Token).ConfigureAwait(false);
            await using var _ = connection.ConfigureAwait(false);
            var link = new SessionLink(this, connection, reply.IsReadOnly ? _hosts : null);
            Established(reply, $"{host.Host}:{host.Port}");
            await link.ServeAsync(_closing.Token).ConfigureAwait(false);
            return;
        }
        catch (Exception e) when (e is IOException or SocketException or AuthenticationException or MalformedFrameException
            or TimeoutException)
        {
            reason = TlsStreams.ReasonOf(e);
        }
        catch (OperationCanceledException) when (!_closing.IsCancellationRequested)
        {
            reason = NoAnswer;
        }
        if (_leaving)
            throw new OperationCanceledException("The client is closing.");
        if (reason != NoAnswer || _lastRefusal.Length == 0)
            _lastRefusal = $"{host.Host}:{host.Port}: {reason}";
        if (_states.Current is ZooKeeperState.Connected or ZooKeeperState.ConnectedReadOnly)
        {
            _log.Lost(Id, $"{host.Host}:{host.Port}", reason);
            _states.Move(ZooKeeperState.Suspended);
        }
        else
        {
            _log.Refused($"{host.Host}:{host.Port}", reason, _hosts.IsRoundDone);
        }
        Requests.FailSent(reason);
    }

    private async Task<(Connection Connection, ConnectReply Reply)> EstablishAsync(System.Net.DnsEndPoint host,
        CancellationToken cancellationToken)
    {
        var asked = _options.Time.GetTimestamp();
        var connection = new Connection(
            await Transport.OpenAsync(host, _options.Tls, cancellationToken).ConfigureAwait(false), _options.MaxReplyBytes);
        try
        {
            var reply = await AskForSessionAsync(connection, cancellationToken).ConfigureAwait(false);
            if (reply.Timeout <= TimeSpan.Zero)
                throw _identity.Id == 0 ? new IOException("The server did not grant a session.")
                    : SessionEndedException.Expired("the server reported it.");
            if (reply.IsReadOnly && !_options.AllowReadOnly)
                throw new IOException("The server is read-only, which is not allowed here (option AllowReadOnly).");
            if (_options.Credentials.FirstOrDefault(credentials => credentials.IsSasl) is { } login)
                await SaslLogin.RunAsync(connection, login, cancellationToken).ConfigureAwait(false);
            Clock.Established(reply.Timeout, asked);
            return (connection, reply);
        }
        catch
        {
            await connection.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private async Task<ConnectReply> AskForSessionAsync(Connection connection, CancellationToken cancellationToken)
    {
        connection.Write(ConnectReply.Request(_identity, LastZxid, _options.SessionTimeout, _options.AllowReadOnly));
        await connection.FlushAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            return ConnectReply.Read(await connection.ReadOneAsync(cancellationToken).ConfigureAwait(false));
        }
        catch (EndOfStreamException e) when (_options.Tls is null)
        {
            throw new IOException(
                "The server closed the connection without a response. Check whether the port requires TLS (option Tls).", e);
        }
    }

    private void Established(ConnectReply reply, string host)
    {
        // A session of a read-only server is known to that server only: a server with a quorum must not be asked for it (invariant C13).
        if (!reply.IsReadOnly)
            Volatile.Write(ref _identity, reply.Identity);
        _hosts.Succeeded();
        if (_established.IsSettled)
            ZooKeeperTelemetry.Reconnects.Record(1);
        Interlocked.Increment(ref _connections);
        var state = reply.IsReadOnly ? ZooKeeperState.ConnectedReadOnly : ZooKeeperState.Connected;
        _log.Established(reply.Identity.Id, state, host, reply.Timeout);
        _states.Move(state);
        _established.TrySetResult(true);
    }

    private void End(SessionEndedException end)
    {
        if (end.State == ZooKeeperState.Expired)
            ZooKeeperTelemetry.Expiries.Record(1);
        if (end.State != ZooKeeperState.Closed)
            _log.Ended(Id, end.State, end.Message);
        // An observer of the end must find nothing that still answers.
        Requests.End(end.Error);
        Watches.End(end.Error, quietly: end.State == ZooKeeperState.Closed);
        _states.Move(end.State);
        _established.TrySetException(end.Error);
    }

    private SessionEndedException Unreachable() => new(
        ZooKeeperState.Closed,
        new ZooKeeperException(ZooKeeperError.ConnectionLoss, null,
            $"No server of '{_options.ConnectString}' granted a session within {_options.ConnectTimeout} (option ConnectTimeout); last " +
            $"attempt: {_lastRefusal}"));

    private TimeSpan ConnectLimit()
    {
        var timeout = Clock.Timeout > TimeSpan.Zero ? Clock.Timeout : _options.SessionTimeout;
        var share = timeout / _hosts.Count;
        return AtMost(share, TimeLeft);
    }

    private Task PauseAsync()
    {
        var longest = Clock.Timeout > TimeSpan.Zero && Clock.Timeout / 4 < s_longestPause ? Clock.Timeout / 4 : s_longestPause;
        return _options.Scheduler.DelayAsync(AtMost(longest * _random.NextDouble(), TimeLeft), _options.Time, _closing.Token);
    }

    /// <summary>How long it makes sense to go on trying: up to the local expiry, at first up to the option (invariant C6).</summary>
    private TimeSpan TimeLeft => _established.IsSettled
        ? Clock.ExpiresIn
        : _options.ConnectTimeout - _options.Time.GetElapsedTime(_started);

    private static TimeSpan AtMost(TimeSpan time, TimeSpan left) => left <= TimeSpan.Zero ? TimeSpan.FromMilliseconds(1)
        : time < left ? time : left;
}
