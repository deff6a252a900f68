using Daybook.Core.Log;
using Daybook.Jobs;

namespace Daybook.Core.Consumers;

/// <summary>A partition that a subscriber holds: offers its events in order, again after a refusal,
/// and parks those that are refused too often.</summary>
internal sealed class HeldPartition : IAsyncDisposable
{
    public const string EventsJob = "subscription-events";

    private const string Abandoned = "The loop ended while it had the event, by an exception or a break.";
    private const string Crashed = "The process ended or the loop hung while it had the event.";
    private static readonly TimeSpan s_measuring = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_retry = TimeSpan.FromSeconds(1);

    private readonly SubscriptionContext _context;
    private readonly BookPosition _start;
    private readonly EventFilter _filter;
    private readonly bool _isSuspect;
    private readonly CancellationTokenSource _lost;
    private readonly HashSet<ParkedRecord> _replays = [];
    private readonly Lock _lock = new();
    private readonly JobSupervisor _jobs;
    private volatile JobProgress? _progress;
    private ReadPlace _place;
    private long _end;
    private int _measures;

    /// <summary>Goes on after what is done.</summary>
    public HeldPartition(SubscriptionContext context, PartitionId partition, BookPosition start, SubscriptionState state)
    {
        Attempts = new FailedAttempts(partition, state.Attempts ?? [], context.Time);
        _isSuspect = state.IsSuspect(partition);
        (_context, Partition, _start, _place) = (context, partition, start, start.Places[partition.Value]);
        _filter = context.Filter with { Partition = partition };
        (_lost, _jobs) = (CancellationTokenSource.CreateLinkedTokenSource(context.Closing), context.Jobs.NewScope());
        Lost = _lost.Token;
        Turn = new PartitionTurn(context, this);
        Turn.Job = Start("subscription-order", (_, token) => Turn.RequestAsync(token), NextRun.WhenWoken);
        Start(EventsJob, FollowAsync, NextRun.Done, hasWork: () => Volatile.Read(ref _end) > Place.Next.Value);
        Start("subscription-lag", (_, _) => MeasureAsync(), NextRun.After(s_measuring));
    }

    public PartitionId Partition { get; }

    public PartitionTurn Turn { get; }

    /// <summary>The name of the subscription.</summary>
    public string Subscription => _context.Record.Name;

    /// <summary>Cancelled when the subscriber has lost it, or has let go of it.</summary>
    public CancellationToken Lost { get; }

    /// <summary>The events that are neither done nor parked, although they were attempted.</summary>
    public FailedAttempts Attempts { get; }

    /// <summary>Null unless earlier holders have died without making progress.</summary>
    public SuspectEvents? Suspects { get; private set; }

    /// <summary>True while its events are held back. Belongs to <see cref="Handover"/>.</summary>
    public bool IsPaused { get; set; }

    /// <summary>Everything before it is done.</summary>
    public ReadPlace Place
    {
        get
        {
            lock (_lock)
                return _place;
        }
    }

    public void Pass(ReadPlace place)
    {
        lock (_lock)
            _place = place;
        Heartbeat();
    }

    /// <summary>The subscriber's loop has finished an event, of this partition or of one whose turn came first.</summary>
    public void Heartbeat() => _progress?.Heartbeat();

    /// <summary>Offers the parked events again that the record marks, each once.</summary>
    public void Follow(SubscriptionState state)
    {
        var wanted = state.Parked.Where(parked => parked.IsReplaying && parked.Partition == Partition.Value).ToArray();
        _replays.IntersectWith(wanted);
        foreach (var parked in wanted.Where(_replays.Add))
            Start("subscription-replay", (_, _) => ReplayAsync(parked, state.HasLetters), NextRun.Done);
    }

    /// <summary>Takes its events back, and waits for what was begun.</summary>
    public async ValueTask DisposeAsync()
    {
        await _context.Scheduler.CancelAsync(_lost).ConfigureAwait(false);
        _context.Handover.Withdraw(this);
        await _jobs.DisposeAsync().ConfigureAwait(false);
        SubscriptionTelemetry.Lag(Subscription, Partition, 0); // its next holder measures it
        _lost.Dispose();
    }

    /// <summary>The job is retried after transient failures. Others end the subscription, so that its loop gets them.</summary>
    private Job Start(string name, Func<JobProgress, CancellationToken, Task> work, NextRun then, Func<bool>? hasWork = null) =>
        _jobs.Start(_context.OptionsOf(name) with { Partition = Partition, HasWork = hasWork }, async (job, token) =>
        {
            try
            {
                await work(job.Progress, token).ConfigureAwait(false);
                return then;
            }
            catch (Exception e) when (Lost.IsCancellationRequested
                || !(token.IsCancellationRequested || (e is DaybookException known ? known.IsTransient : TransientErrors.IsOutage(e))))
            {
                if (!Lost.IsCancellationRequested)
                    _context.Handover.Fail(e);
                return NextRun.Done;
            }
        }, Lost);

    private async Task FollowAsync(JobProgress progress, CancellationToken token)
    {
        var isRetry = _progress is not null;
        _progress = progress;
        if (isRetry) // a journal without new events does not respond, so only this shows that it is back
            await _context.Reader.EndOfAsync(Partition, Lost).ConfigureAwait(false);
        if (_isSuspect)
            Suspects ??= new SuspectEvents(await _context.Reader.EndOfAsync(Partition, Lost).ConfigureAwait(false), _context.Time);
        progress.Idle();
        for (var session = _context.Reader.NewSession(ReadKind.Endless); session.TryBegin();)
        {
            await foreach (var batch in _context.Reader.ReadBatchesAsync(_start.With(Partition, Place), _filter, session, token)
                .ConfigureAwait(false))
            {
                progress.Begin("waiting for the subscriber's loop to accept an event");
                await HandleAsync([.. batch.Events], session, isReplay: false).ConfigureAwait(false);
                if (session.IsStale)
                    break;
                Pass(batch.After);
                _context.Handover.Wake();
                progress.Idle(hasSucceeded: true);
            }
        }
    }

    /// <summary>A read that hangs or keeps failing looks like an idle journal, so the end is checked even without metrics.</summary>
    private async Task MeasureAsync()
    {
        var isWanted = _context.IsObserved && SubscriptionTelemetry.IsLagWanted;
        if (!isWanted && ++_measures < 3)
            return;
        var end = await _context.Reader.EndOfAsync(Partition, Lost).ConfigureAwait(false);
        _measures = 0;
        Volatile.Write(ref _end, end.Value);
        if (isWanted)
            SubscriptionTelemetry.Lag(Subscription, Partition, Math.Max(0, end.Value - Place.Next.Value));
    }

    private async Task ReplayAsync(ParkedRecord parked, bool mayHaveLetter)
    {
        Func<SubscriptionState, SubscriptionState> settle = state => state.AfterReplay(parked, _context.Time.GetUtcNow());
        try
        {
            for (var session = _context.Reader.NewSession(ReadKind.Endless); session.TryBegin();)
            {
                var found = await ParkedSearch.FindAsync(_context, _start, parked, mayHaveLetter, Lost).ConfigureAwait(false);
                await HandleAsync([found], session, isReplay: true).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is DaybookException { IsTransient: false } or InvalidOperationException)
        {
            var unread = parked with { Reason = $"The event cannot be read: {(e as DaybookException)?.Code ?? ErrorCode.NoSuchEntry}.",
                IsReplaying = false };
            settle = state => state.Parked.Contains(parked) ? state.With(unread) : state;
        }
        while (await _context.TryChangeAsync(settle).ConfigureAwait(false) is null)
            await PauseAsync(s_retry).ConfigureAwait(false);
        await _context.TryApplyNotesAsync(Partition).ConfigureAwait(false);
    }

    /// <summary>Offers events until each is acknowledged or parked, or the session is stale.</summary>
    private async Task HandleAsync(IReadOnlyList<BookEvent> events, ReadSession session, bool isReplay)
    {
        var (failed, pause) = events.Count > 0 ? Attempts.Of(events[0].Recorded) : default;
        var first = 0;
        if (failed >= FailedAttempts.Most && (_isSuspect || isReplay)
            && await ParkAsync(new DeliveredEvent(events[0], failed), Crashed, isReplay).ConfigureAwait(false))
            (first, failed) = (1, 0);
        else if (pause > TimeSpan.Zero)
            await PauseAsync(pause).ConfigureAwait(false);
        for (var (next, attempt) = (first, failed + 1); next < events.Count;)
        {
            var run = new Run(this, events, next, attempt, isReplay, _context.Scheduler) { Session = session };
            _context.Handover.Offer(run);
            if (await run.Task.WaitAsync(_context.Closing).ConfigureAwait(false) is not { } refused)
                return;
            attempt = refused.Attempt;
            if (await FailAsync(refused, isReplay).ConfigureAwait(false))
            {
                (next, attempt) = (run.Next + 1, 1);
                continue;
            }
            await PauseAsync(FailedAttempts.Backoff.After(attempt)).ConfigureAwait(false);
            (next, attempt) = (run.Next, attempt + 1);
        }
    }

    /// <summary>Counts a failed attempt, and parks the event after the last.</summary>
    /// <returns>Whether the event was parked.</returns>
    public async Task<bool> FailAsync(DeliveredEvent delivery, bool isReplay)
    {
        Attempts.Note(delivery);
        return (delivery.IsToBeParked || delivery.Attempt >= FailedAttempts.Most)
            && await ParkAsync(delivery, delivery.Refusal ?? Abandoned, isReplay).ConfigureAwait(false);
    }

    /// <summary>Parks an event and passes it, both in one step.</summary>
    /// <returns>False when the subscription has no room for it, cannot be changed now,
    /// or has given the partition to another subscriber.</returns>
    private async ValueTask<bool> ParkAsync(DeliveredEvent delivery, string reason, bool isReplay)
    {
        var stored = delivery.Stored with { Stream = _context.Scope.Stored(delivery.Stored.Stream) }; // decides its partition
        var parked = ParkedRecord.Of(stored, _context.Reader.Redact(delivery.Stored, reason), _context.Time.GetUtcNow());
        var passed = KeyValuePair.Create(Partition, isReplay ? default : delivery.After);
        var state = await _context.TryChangeAsync(found => found.Holds(_context.Member, Partition)
            && found.With(parked).Passed([passed]) is var after && after.HasRoom(isReplay) ? after : found).ConfigureAwait(false);
        if (state?.Parked.Contains(parked) != true)
            return false;
        Attempts.Forget(delivery.Stored);
        if (!isReplay)
            Pass(delivery.After);
        await _context.TryApplyNotesAsync(Partition).ConfigureAwait(false);
        return true;
    }

    private Task PauseAsync(TimeSpan pause) => _context.Scheduler.DelayAsync(pause, _context.Time, Lost);
}
