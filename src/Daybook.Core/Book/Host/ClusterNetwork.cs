using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>
/// Puts the <see cref="Route"/> between processes on a transport: that of silos, of their clients, of replicas, or of the simulator.
/// A subclass names the other processes and carries frames, which it may lose, repeat and reorder. A peer is any value that identifies one
/// run of a process.
/// </summary>
[Unsupervised("The commit path: failed sends are logged, and the route repeats or times out their requests.")]
internal abstract class ClusterNetwork : IPartitionNetwork, IRouteHost, IDisposable
{
    private readonly Route _route;
    private readonly SendLog _sends;
    private readonly RemoteLog _log;
    private readonly Suspicions _suspicions;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private readonly SequenceClock _clientClock = new(null, isSole: false);
    private volatile BookNode? _node;
    private volatile Refusal? _refusal;

    protected ClusterNetwork(Scheduler scheduler, TimeProvider time, ILoggerFactory logging)
    {
        (_route, _time) = (new Route(this, scheduler, time), time);
        _sends = new SendLog(logging.CreateLogger(LogCategories.Sends), time);
        _log = new RemoteLog(logging.CreateLogger(LogCategories.Rpc), time);
        _suspicions = new Suspicions(scheduler, time, logging.CreateLogger(LogCategories.Partitions));
        _timer = time.CreateTimer(_ => Tick(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(RouteTimes.Tick, Timeout.InfiniteTimeSpan);
    }

    /// <inheritdoc cref="RouteTimes.Silence"/>
    public static TimeSpan SilenceLimit => RouteTimes.Silence;

    /// <inheritdoc cref="RouteTimes.Forget"/>
    public static TimeSpan ForgetsAfter => RouteTimes.Forget;

    public virtual bool HasOneOwner => false;

    public virtual string? ListensAt => null;

    public virtual bool ReachesOwner => false;

    public virtual bool IsMember => true;

    Claims IRouteHost.Claims => _node?.Claims ?? default;

    /// <summary>Whether this process revokes the leases of owners that seem to have failed.</summary>
    protected virtual bool RevokesLeases => true;

    private SequenceClock Clock => _node?.Clock ?? _clientClock;

    public void Serve(BookNode node) => _node = node;

    public ValueTask<byte[]> AskAsync(PartitionId partition, byte[] request, TimeSpan timeout) =>
        new(_route.AskAsync(partition, request, timeout));

    /// <inheritdoc cref="Route.IsOwned"/>
    public bool IsOwned(PartitionId partition) => _route.IsOwned(partition);

    /// <summary>Whether a process that responds owns the partition or waits for it.</summary>
    public bool IsClaimed(PartitionId partition) => _route.OwnerOf(partition) is not null;

    /// <inheritdoc cref="Route.FindSilent"/>
    public object[] FindSilent() => _route.FindSilent();

    /// <inheritdoc cref="Route.NoteLostConnection"/>
    public void NoteLostConnection() => _route.NoteLostConnection();

    public void Send(PartitionId to, byte[] message) => _route.Send(to, message);

    public virtual ValueTask MoveAsync(PartitionId partition, PartitionId beside, CancellationToken cancellationToken) =>
        throw new DaybookException(ErrorCode.InvalidArgument, "This cluster does not move partitions.");

    /// <summary>Takes a frame from any thread. The sender of one that cannot be read gets the error. Never throws.</summary>
    public void Receive(object peer, byte[] frame)
    {
        try
        {
            if (LetterFrame.IsRefusal(frame))
            {
                Refused(LetterFrame.ReadRefusal(frame));
                return;
            }
            var read = LetterFrame.Read(frame);
            Clock.Observe(read.Clock);
            _log.Accepted();
            Receive(peer, read.Claims, read.Letters);
        }
        catch (DaybookException e)
        {
            Refused(e);
            if (!LetterFrame.IsRefusal(frame))
                _ = _sends.WatchAsync(() => SendAsync(peer, LetterFrame.RefusalFor(e)));
        }
    }

    public void Close() => _route.Close(RouteTimes.Closing);

    /// <summary>Without ticks, no request would ever time out.</summary>
    public void Dispose()
    {
        _timer.Dispose();
        _route.Close(TimeSpan.Zero);
    }

    /// <inheritdoc cref="IRouteHost.Candidates"/>
    public abstract IEnumerable<object> Candidates();

    /// <inheritdoc cref="IRouteHost.HasLeft"/>
    public virtual bool HasLeft(object peer) => false;

    DaybookException IRouteHost.NoOwner(PartitionId partition) =>
        _refusal is var (why, at) && _time.GetElapsedTime(at) < RouteTimes.Silence
            ? new DaybookException(why.Code, $"The owner of partition {partition} cannot be reached. {why.Message}")
            : new DaybookException(ErrorCode.NotOwner, WhyNoOwner(partition));

    void IRouteHost.Send(object peer, Letter[] letters) => _ = _sends.WatchAsync(() =>
        SendAsync(peer, new LetterFrame(_node?.Claims ?? default, letters) { Clock = HasOneOwner ? default : Clock.Now }.ToBytes()));

    ValueTask<byte[]> IRouteHost.AnswerAsync(byte[] request) => _node?.AnswerAsync(request)
        ?? new(ResponseError.ToBytes(new DaybookException(ErrorCode.NotOwner, "This process owns no partitions.")));

    void IRouteHost.Deliver(byte[] message) => _node?.Receive(message);

    /// <summary>Sends a frame, without waiting for it to arrive.</summary>
    protected abstract Task SendAsync(object peer, byte[] frame);

    protected virtual string WhyNoOwner(PartitionId partition) =>
        $"No process that hosts partition {partition} responds: a failover is in progress, or no silo with OnSilos can be reached.";

    /// <summary>Called every <see cref="RouteTimes.Tick"/>.</summary>
    /// <param name="isWaiting">Whether requests have no response yet.</param>
    protected virtual void OnTick(bool isWaiting)
    {
    }

    /// <summary>Called when a peer has stated that it claims partitions.</summary>
    protected virtual void OnClaimed(object peer)
    {
    }

    /// <inheritdoc cref="Route.OwnerOf"/>
    protected object? OwnerOf(PartitionId partition) => _route.OwnerOf(partition);

    /// <inheritdoc cref="Route.Probe"/>
    protected void Probe(object peer) => _route.Probe(peer);

    /// <summary>Notes that a peer owns the whole book, for a transport that finds that out by itself.</summary>
    protected void NoteOwner(object peer) =>
        Receive(peer, _node is { } node ? Claims.Of(node.Partitions, static _ => Claim.Owning) : default(Claims), []);

    /// <summary>Call it when the candidates have changed, so that a new one is known before it takes a partition.</summary>
    protected void ProbeCandidates()
    {
        foreach (var candidate in Candidates())
            Probe(candidate);
    }

    private void Receive(object peer, Claims claims, Letter[] letters)
    {
        _route.Receive(peer, claims, letters);
        if (!claims.IsEmpty)
            OnClaimed(peer);
    }

    private void Refused(DaybookException why)
    {
        _refusal = new Refusal(why, _time.GetTimestamp());
        _log.Refused(why);
    }

    /// <summary>The timer is set anew each time, so that ticks never overlap.</summary>
    private void Tick()
    {
        try
        {
            _route.Tick();
            if (_node is { } node && RevokesLeases)
                _suspicions.Review(node, IsMember ? _route.FindSuspects() : []);
            OnTick(_route.IsWaiting);
        }
        catch (ObjectDisposedException)
        {
            // The host is being disposed, and this timer with it.
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            _sends.Failed(e);
        }
        _timer.Change(RouteTimes.Tick, Timeout.InfiniteTimeSpan);
    }

    private sealed record Refusal(DaybookException Why, long At);
}
