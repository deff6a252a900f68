using Daybook.Diagnostics;
using Daybook.Scheduling;
using Daybook.ZooKeeper.Connecting;
using Daybook.ZooKeeper.Sessions;
using Daybook.ZooKeeper.Telemetry;
using Daybook.ZooKeeper.Wire;

namespace Daybook.ZooKeeper;

/// <summary>
/// A ZooKeeper client with one session. The session survives reconnects and server changes until it expires, fails authentication or is
/// closed. After that, every call fails with <see cref="ZooKeeperError.SessionExpired"/> and you need a new client, which
/// <see cref="SessionKeeper"/> can open for you.
/// </summary>
/// <remarks>
/// Requests are sent and completed in call order, and wait while the client is disconnected. A request whose response is lost fails with
/// <see cref="ZooKeeperError.ConnectionLoss"/> and <see cref="ZooKeeperException.IsOutcomeUnknown"/>. The client retries only requests that
/// the server reports as not executed (<see cref="ZooKeeperError.Throttled"/>). Cancellation stops the wait, but a write may still take
/// effect. Reads come from one server and may be stale, so base decisions on conditional writes.
/// </remarks>
/// <example>
/// <code>
/// await using var client = await ZooKeeperClient.ConnectAsync("zk1:2181");
/// await client.CreateAsync("/greeting", "hello"u8.ToArray());
/// var node = await client.GetAsync("/greeting");
/// </code>
/// </example>
public sealed partial class ZooKeeperClient : IAsyncDisposable
{
    private const int AnyVersion = -1;
    private readonly Session _session;
    private readonly ZooKeeperOptions _options;
    private readonly AsyncLock _slots;
    private int _disposed;

    private ZooKeeperClient(ZooKeeperOptions options, ConnectString servers, SessionLog log)
    {
        _options = options;
        _slots = new AsyncLock(options.Scheduler, options.MaxOutstanding);
        _session = new Session(options, servers, log);
    }

    /// <summary>The session's id, or 0 if the client has only ever been connected in read-only mode.</summary>
    public long SessionId => _session.Id;

    /// <summary>The session timeout that the server granted, which may differ from the requested one.</summary>
    /// <remarks>All of the client's timers use this value.</remarks>
    public TimeSpan NegotiatedTimeout => _session.Clock.Timeout;

    /// <summary>The current state of the session.</summary>
    public ZooKeeperState State => _session.States.Current;

    /// <summary>A token that is cancelled when the session ends for any reason.</summary>
    public CancellationToken Ended => _session.States.Ended;

    /// <summary>
    /// Whether the server has responded so recently that the session cannot have expired yet. False does not mean that the session has
    /// expired.
    /// </summary>
    /// <remarks>
    /// It is true while less than 90% of the negotiated timeout has passed, by the local monotonic clock, since the last answered request
    /// was sent.
    /// </remarks>
    public bool IsSurelyAlive => State is ZooKeeperState.Connected or ZooKeeperState.Suspended && _session.Clock.IsSurelyAlive;

    /// <summary>The id (zxid) of the latest transaction that the session has seen.</summary>
    public long LastZxid => _session.LastZxid;

    internal ZooKeeperOptions Options => _options;

    /// <summary>How many connections the session has had: distinguishes a connection from the one before when the state is the
    /// same.</summary>
    internal long Connections => _session.Connections;

    /// <inheritdoc cref="SessionClock.CommittedAt"/>
    internal long? CommittedAt => _session.Clock.CommittedAt;

    /// <summary>What the session is resumed with, elsewhere too.</summary>
    internal SessionIdentity Identity => _session.Identity;

    /// <summary>Opens a session with default options.</summary>
    /// <param name="connectString"><c>host1:2181,host2:2181/chroot</c>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="ZooKeeperException">See <see cref="ConnectAsync(ZooKeeperOptions, CancellationToken)"/>.</exception>
    public static Task<ZooKeeperClient> ConnectAsync(string connectString, CancellationToken cancellationToken = default) =>
        ConnectAsync(new ZooKeeperOptions(connectString), cancellationToken);

    /// <summary>Opens a session.</summary>
    /// <exception cref="ZooKeeperException"><see cref="ZooKeeperError.BadArguments"/> for a bad option or connect string;
    /// <see cref="ZooKeeperError.ConnectionLoss"/> when no server answers in time; <see cref="ZooKeeperError.AuthFailed"/>;
    /// <see cref="ZooKeeperError.NoNode"/> when the chroot does not exist.</exception>
    public static Task<ZooKeeperClient> ConnectAsync(ZooKeeperOptions options, CancellationToken cancellationToken = default) =>
        ConnectAsync(options, log: null, cancellationToken);

    /// <summary>Opens a session that continues the log of earlier ones, if one is given.</summary>
    internal static async Task<ZooKeeperClient> ConnectAsync(ZooKeeperOptions options, SessionLog? log, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        var servers = ConnectString.Parse(options.ConnectString);
        cancellationToken.ThrowIfCancellationRequested(); // WaitAsync ignores the token if the session is established by then
        var client = new ZooKeeperClient(options, servers, log ?? new SessionLog(options));
        try
        {
            await client._session.EstablishedAsync.WaitAsync(cancellationToken).ConfigureAwait(false);
            if (servers.Chroot.Length > 0 && await client.ExistsAsync("/", cancellationToken).ConfigureAwait(false) is null)
                throw new ZooKeeperException(ZooKeeperError.NoNode, servers.Chroot,
                    $"The chroot '{servers.Chroot}' of '{options.ConnectString}' does not exist; create it first.");
            return client;
        }
        catch
        {
            await client.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Streams the session's current state and every later state, until the session ends.</summary>
    public IAsyncEnumerable<ZooKeeperState> StatesAsync(CancellationToken cancellationToken = default) =>
        _session.States.FollowAsync(cancellationToken);

    /// <summary>
    /// Closes the session, which deletes its ephemeral nodes. If the server is not reachable within a second, they are deleted when the
    /// session expires.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
            return;
        if (State is ZooKeeperState.Connected or ZooKeeperState.ConnectedReadOnly)
            await SayGoodbyeAsync().ConfigureAwait(false);
        await _session.DisposeAsync().ConfigureAwait(false);
    }

    internal async Task<T> SendAsync<T>(Func<Request<T>> make, CancellationToken cancellationToken)
    {
        using var slot = await _slots.EnterAsync(cancellationToken).ConfigureAwait(false);
        ZooKeeperTelemetry.Outstanding.Record(1);
        var started = _options.Time.GetTimestamp();
        try
        {
            for (var attempt = 1; ; attempt++)
            {
                var pause = new Backoff(TimeSpan.FromMilliseconds(10)).After(attempt);
                try
                {
                    return await SendOnceAsync(make(), cancellationToken).ConfigureAwait(false);
                }
                catch (ZooKeeperException e) when (e.Error == ZooKeeperError.Throttled && pause < TimeSpan.FromSeconds(10))
                {
                    await Scheduler.DelayAsync(pause * (0.5 + _options.Scheduler.NewRandom().NextDouble()), _options.Time,
                        cancellationToken).ConfigureAwait(false);
                }
            }
        }
        finally
        {
            ZooKeeperTelemetry.Outstanding.Record(-1);
            ZooKeeperTelemetry.RequestDuration.Record(_options.Time.GetElapsedTime(started).TotalSeconds);
        }
    }

    private async Task<T> SendOnceAsync<T>(Request<T> request, CancellationToken cancellationToken)
    {
        if (request.Body.Length + 8 > _options.MaxFrameBytes)
            throw ZooKeeperException.BadArgument(
                $"{request.Operation} of '{request.Path}' has {request.Body.Length + 8} bytes; the limit is {_options.MaxFrameBytes} " +
                "(option MaxFrameBytes).",
                request.Path);
        return await ZooKeeperTelemetry.Request(request.Operation, request.Path, cancellationToken)
            .RunAsync(span => ExchangeAsync(request, span, cancellationToken)).ConfigureAwait(false);
    }

    private async ValueTask<T> ExchangeAsync<T>(Request<T> request, SafeActivity? span, CancellationToken cancellationToken)
    {
        _session.Requests.Add(request);
        try
        {
            if (!cancellationToken.CanBeCanceled)
                return await request.Task.ConfigureAwait(false);
            using var cancelling = cancellationToken.UnsafeRegister(
                static (state, token) => ((Request<T>)state!).Abandon(token), request);
            return await request.Task.ConfigureAwait(false);
        }
        catch (ZooKeeperException e)
        {
            span?.Fail(e.Error);
            throw;
        }
    }

    private async Task SayGoodbyeAsync()
    {
        var request = new Request<bool>(Scheduler, OpCode.CloseSession, null, default, static (ref JuteReader _) => true);
        _session.Leave();
        _session.Requests.Add(request);
        Task answered = request.Task.WaitAsync(TimeSpan.FromSeconds(1), _options.Time);
        await answered.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private Scheduler Scheduler => _options.Scheduler;

    private string Server(string path) => _session.Servers.ToServer(path);

    private string Client(string path) => _session.Servers.ToClient(path) ?? path;
}
