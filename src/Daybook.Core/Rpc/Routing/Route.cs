using Daybook.Scheduling;

namespace Daybook.Core.Rpc;

/// <summary>
/// The one way from this process to the owners of partitions, for requests and for messages between partitions. It drives the table of
/// owners and the resend protocol. Every frame has its sender's claims, so the one that brings <see cref="ErrorCode.NotOwner"/> also
/// corrects the table. A process announces a change of its claims, and probes those that have been quiet.
/// </summary>
internal sealed class Route
{
    private readonly Lock _lock = new();
    private readonly Dictionary<object, Link> _links = [];
    private readonly OwnerTable<Link> _owners = new();
    private readonly OpenRequests<Link> _open;
    private readonly IRouteHost _host;
    private readonly Scheduler _scheduler;
    private readonly TimeProvider _time;
    private readonly long _began;
    private Claims _announced;
    private object[] _candidates = []; // as of the last round of probes
    private TimeSpan _probedAt = -RouteTimes.Probe;
    private TimeSpan _alertUntil;
    private volatile bool _hasDropped;

    public Route(IRouteHost host, Scheduler scheduler, TimeProvider time)
    {
        (_host, _scheduler, _time, _began) = (host, scheduler, time, time.GetTimestamp());
        _open = new OpenRequests<Link>(_owners.OwnerOf, static (link, letter) => link.Out.Add(letter), host.NoOwner);
    }

    /// <summary>Whether requests had no response at the last tick.</summary>
    public bool IsWaiting { get; private set; }

    private TimeSpan Now => _time.GetElapsedTime(_began);

    /// <returns>Null if no process claims the partition.</returns>
    public object? OwnerOf(PartitionId partition) => _owners.OwnerOf(partition)?.Peer;

    /// <summary>Whether a process that responds owns the partition, rather than waits for it.</summary>
    public bool IsOwned(PartitionId partition)
    {
        lock (_lock)
            return _owners.IsOwned(partition);
    }

    /// <summary>The candidates that do not respond.</summary>
    public object[] FindSilent()
    {
        var now = Now;
        lock (_lock)
            return [.. _candidates.Where(peer => !_links.TryGetValue(peer, out var link) || !IsPresent(link, now))];
    }

    /// <summary>Notes that a connection to some process has ended, so that a short silence counts as evidence.</summary>
    public void NoteLostConnection()
    {
        lock (_lock)
            _alertUntil = Now + RouteTimes.Probe;
    }

    /// <summary>
    /// The processes that owned partitions, fell silent, and have not responded to a probe since. Call it every
    /// <see cref="RouteTimes.Tick"/>. The probe keeps a process that was paused itself from suspecting all others.
    /// </summary>
    /// <returns>Each with those of its partitions that have no other owner.</returns>
    public IReadOnlyList<(object Peer, PartitionId[] Partitions)> FindSuspects()
    {
        var now = Now;
        List<(object, PartitionId[])>? suspects = null;
        lock (_lock)
        {
            var limit = now < _alertUntil ? RouteTimes.QuickDoubt : RouteTimes.Doubt;
            foreach (var link in _links.Values)
            {
                if (link.DoubtedAt is null && now - link.HeardAt >= limit && link.Claimed.Owned.Any())
                {
                    link.DoubtedAt = now;
                    link.Out.Add(Letter.Probe);
                }
                if (now - link.DoubtedAt >= RouteTimes.UrgentProbe)
                    (suspects ??= []).Add((link.Peer, [.. link.Claimed.Owned.Where(each => IsLeftTo(link, each))]));
            }
        }
        return suspects ?? [];

        bool IsLeftTo(Link link, PartitionId partition) => _owners.OwnerOf(partition) == link || !_owners.IsOwned(partition);
    }

    public Task<byte[]> AskAsync(PartitionId partition, byte[] request, TimeSpan timeout)
    {
        var (response, now) = (new Promise<byte[]>(_scheduler), Now);
        lock (_lock)
            _open.Add(partition, request, response, timeout, now);
        return response.Task;
    }

    /// <summary>A message to a partition without an owner is dropped. Its partition sends it again.</summary>
    public void Send(PartitionId to, byte[] message)
    {
        if (_owners.OwnerOf(to) is { } owner)
            owner.Out.Add(new Letter(LetterKind.Message, 0, message));
        else
            _hasDropped = true;
    }

    public void Receive(object peer, Claims claims, Letter[] letters)
    {
        var link = TakeClaimsAndResponses(peer, claims, letters);
        foreach (var letter in letters)
        {
            if (letter.Kind == LetterKind.Request)
                link.Responder.Take(letter);
            else if (letter.Kind == LetterKind.Message)
                _host.Deliver(letter.Bytes);
            else if (letter.Kind == LetterKind.Probe)
                link.Out.Add(Letter.Notice);
        }
    }

    /// <summary>Asks a process for its claims now.</summary>
    public void Probe(object peer)
    {
        lock (_lock)
            LinkTo(peer).Out.Add(Letter.Probe);
    }

    /// <summary>Refuses new requests, and ends those that get no response within the given time. Messages still pass.</summary>
    public void Close(TimeSpan after)
    {
        var now = Now;
        lock (_lock)
        {
            _open.Close(now + after);
            _open.Review(now);
        }
    }

    /// <summary>Call it every <see cref="RouteTimes.Tick"/>, one caller at a time.</summary>
    public void Tick()
    {
        var (now, claims) = (Now, _host.Claims);
        bool isUrgent;
        lock (_lock)
        {
            DropSilent(now);
            Announce(claims, now);
            (isUrgent, IsWaiting) = (_open.Review(now) || _hasDropped, !_open.IsEmpty);
        }
        var interval = isUrgent ? RouteTimes.UrgentProbe : RouteTimes.Probe;
        if (now - _probedAt < interval)
            return;
        (_probedAt, _hasDropped) = (now, false);
        ProbeQuiet([.. _host.Candidates()], since: now - (interval / 2));
    }

    private Link TakeClaimsAndResponses(object peer, Claims claims, Letter[] letters)
    {
        var now = Now;
        lock (_lock)
        {
            var link = LinkTo(peer);
            link.HeardAt = now;
            link.Claimed = claims;
            link.DoubtedAt = null;
            var hasChanged = _owners.Note(link, claims);
            foreach (var letter in letters)
            {
                if (letter.Kind == LetterKind.Response)
                    _open.Take(link, letter, now);
            }
            if (hasChanged)
                _open.Review(now);
            return link;
        }
    }

    private void DropSilent(TimeSpan now)
    {
        foreach (var link in _links.Values) // a dictionary allows removals meanwhile
        {
            if (!IsPresent(link, now))
                _owners.Note(link, default);
            if (now - link.HeardAt > RouteTimes.Forget)
                _links.Remove(link.Peer);
        }
    }

    private void Announce(Claims claims, TimeSpan now)
    {
        if (claims.IsSameAs(_announced))
            return;
        _announced = claims;
        foreach (var link in _links.Values.Where(link => IsPresent(link, now)))
            link.Out.Add(Letter.Notice);
    }

    /// <summary>A process that is leaving is no candidate, but may still own partitions.</summary>
    private void ProbeQuiet(object[] candidates, TimeSpan since)
    {
        lock (_lock)
        {
            _candidates = candidates;
            foreach (var link in candidates.Select(LinkTo).Union(_owners.Claimants).Where(link => link.HeardAt < since))
                link.Out.Add(Letter.Probe);
        }
    }

    private bool IsPresent(Link link, TimeSpan now) => now - link.HeardAt < RouteTimes.Silence && !_host.HasLeft(link.Peer);

    private Link LinkTo(object peer) => _links.TryGetValue(peer, out var link) ? link
        : _links[peer] = new Link(peer, _host, _scheduler) { HeardAt = Now - (2 * RouteTimes.Silence) };

    /// <summary>What this process keeps for another one.</summary>
    private sealed class Link
    {
        public Link(object peer, IRouteHost host, Scheduler scheduler)
        {
            (Peer, Out) = (peer, new LetterQueue(letters => host.Send(peer, letters), scheduler));
            Responder = new Responder(host.AnswerAsync, Out.Add);
        }

        public object Peer { get; }

        public LetterQueue Out { get; }

        public Responder Responder { get; }

        /// <summary>When it last stated its claims.</summary>
        public TimeSpan HeardAt { get; set; }

        /// <summary>What it stated then.</summary>
        public Claims Claimed { get; set; }

        /// <summary>When it was probed because of its silence; null once it has been heard.</summary>
        public TimeSpan? DoubtedAt { get; set; }
    }
}
