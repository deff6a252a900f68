using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Partition;
using Daybook.Scheduling;

namespace Daybook.Core.Rpc;

/// <summary>Limits the commands that this process has in flight for one partition (<see cref="WindowSize"/>), and keeps the others in
/// order until there is room or their time is up (<see cref="WaitingCommands"/>).</summary>
[SuppressMessage("Design", "CA1001", Justification = "The timer is armed only while commands wait.")]
internal sealed class SendWindow : IThreadPoolWorkItem
{
    /// <summary>
    /// A window may be full of commands that wait for one stream. So each tick sends one more, for a stream that has no such probe,
    /// while fewer than this many are in flight. A fast response shows that the others were overtaken, and opens the window.
    /// </summary>
    private const int MostProbes = 2;

    private static readonly TimeSpan s_rarestTick = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private readonly PartitionId _partition;
    private readonly WindowSize _size;
    private readonly WaitingCommands _queue;
    private readonly List<(int Number, StreamId Stream)> _probes = []; // in flight
    private readonly BookClosing _closing;
    private readonly ShedLog _log;
    private readonly Scheduler _scheduler;
    private readonly TimeProvider _time;
    private readonly TickTimer _ticks;
    private int _waiting; // includes a command that is being released, so that no new one overtakes it
    private bool _isReleasing;
    private bool _isProbeDue;

    public SendWindow(PartitionId partition, TimeSpan timeout, BookClosing closing, ShedLog log, Scheduler scheduler, TimeProvider time)
    {
        (_partition, _size, _queue) = (partition, new(timeout), new(timeout));
        (_closing, _log, _scheduler, _time) = (closing, log, scheduler, time);
        _ticks = new TickTimer(time, timeout / 20 < s_rarestTick ? timeout / 20 : s_rarestTick, Tick);
    }

    /// <summary>Whether a new command may be sent at once.</summary>
    public bool HasRoom => Volatile.Read(ref _waiting) == 0 && _size.Room > 0;

    /// <summary>The round trips that a new command would wait for; at most 0 if there is room.</summary>
    public double Backlog => Volatile.Read(ref _waiting) is var waiting and > 0
        ? (waiting + Math.Max(0.0, -_size.Room)) / _size.Limit
        : (1.0 - _size.Room) / _size.Limit;

    private bool MayProbe => _isProbeDue && _probes.Count < MostProbes;

    public WindowSlot Enter(Instant now) => new(this, _size.Send(), now);

    public void Add(WaitingCommand waiting)
    {
        lock (_lock)
        {
            Interlocked.Increment(ref _waiting);
            _queue.Add(waiting);
            _ticks.Arm();
            StartReleasing();
        }
    }

    /// <summary>A command that still waits when the token is cancelled gets the default slot.</summary>
    public CancellationTokenRegistration WithdrawOn(WaitingCommand waiting, CancellationToken cancellationToken) =>
        cancellationToken.UnsafeRegister(_ => Withdraw(waiting), null);

    public void Leave(in WindowSlot slot, bool isAnswered, Instant startedAt)
    {
        var now = Instant.Now(_time);
        var latency = now.Since(slot.SentAt);
        if (!_size.Finish(latency, isAnswered, now) && Volatile.Read(ref _waiting) == 0 && !slot.IsProbe)
            return;
        lock (_lock)
        {
            if (slot.IsProbe)
                EndProbe(slot.Number);
            _size.Adjust(slot.Number, latency, isAnswered, isWanted: _queue.Count > 0, now);
            if (isAnswered)
                _queue.Responded(now);
            else
                _queue.Failed(startedAt, now);
            StartReleasing();
        }
    }

    /// <summary>Releases commands one after the other. Each is sent on this thread, so they keep their order.</summary>
    public void Execute()
    {
        while (TakeNext(out var slot) is { } next)
        {
            next.Release(slot);
            Interlocked.Decrement(ref _waiting);
        }
    }

    private WaitingCommand? TakeNext(out WindowSlot slot)
    {
        lock (_lock)
        {
            var now = Instant.Now(_time);
            ShedExpired(now);
            var isProbe = _size.Room <= 0;
            var next = !isProbe ? _queue.Take(null, now) : MayProbe ? _queue.Take(IsProbed, now) : null;
            slot = next is null ? default : Enter(now) with { IsProbe = isProbe };
            if (isProbe && next is not null)
                _probes.Add((slot.Number, next.Command.First.Stream));
            (_isReleasing, _isProbeDue) = (next is not null, false);
            return next;
        }
    }

    private bool IsProbed(StreamId stream)
    {
        foreach (var probe in _probes)
        {
            if (probe.Stream == stream)
                return true;
        }
        return false;
    }

    private void EndProbe(int number) => _probes.RemoveAll(probe => probe.Number == number);

    private void Withdraw(WaitingCommand waiting)
    {
        lock (_lock)
        {
            if (!_queue.Remove(waiting))
                return;
            Interlocked.Decrement(ref _waiting);
        }
        AnswerRun.Start(_scheduler, waiting.ReplyWith(default));
    }

    private void StartReleasing()
    {
        if (_isReleasing || _queue.Count == 0 || !(_size.Room > 0 || MayProbe))
            return;
        _isReleasing = true;
        _scheduler.Queue(this);
    }

    private void Tick()
    {
        lock (_lock)
        {
            ShedExpired(Instant.Now(_time));
            _isProbeDue = _queue.Count > 0;
            StartReleasing();
            if (_queue.Count > 0)
                _ticks.Arm();
        }
    }

    private void ShedExpired(Instant now)
    {
        var (replies, isClosed) = (default(List<Reply>), _closing.HasBegun);
        while ((isClosed ? _queue.TakeOldest() : _queue.TakeExpired(now)) is { } expired)
        {
            Interlocked.Decrement(ref _waiting);
            (replies ??= []).Add(new Reply(expired, isClosed ? BookClosing.Error() : _log.Shed(_partition, _queue.IsOverloaded)));
        }
        if (replies is not null)
            AnswerRun.Start(_scheduler, [.. replies]);
    }
}
