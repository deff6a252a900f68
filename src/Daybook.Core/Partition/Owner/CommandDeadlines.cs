namespace Daybook.Core.Partition;

/// <summary>
/// Ends the waits of an owner's commands within the request timeout, whatever they wait for (docs/design/routing.md#overload). One that is
/// undecided after nine tenths of it is withdrawn: its caller gets <see cref="ErrorCode.Unavailable"/>, and the machine skips it. One that
/// is decided continues, and is in doubt for a local caller. A remote caller has its own timer for that.
/// </summary>
/// <remarks>Only the owner's turns call it, so a command cannot be decided and withdrawn at once.</remarks>
internal sealed class CommandDeadlines : IDisposable
{
    /// <summary>The share of its timeout that a command may wait to be decided. The rest is for its record and its response.</summary>
    public const double UndecidedShare = 0.9;

    private static readonly TimeSpan s_rarest = TimeSpan.FromMilliseconds(250);

    private readonly Queue<WriteRequest> _waiting = [];
    private readonly PartitionId _partition;
    private readonly PartitionServices _services;
    private readonly TimeSpan _interval;
    private readonly TimeSpan _undecided;
    private readonly TimeSpan _decided;
    private readonly TickTimer _ticks;
    private volatile bool _isDue;

    /// <param name="partition">The partition.</param>
    /// <param name="services">The timeout and the clock.</param>
    /// <param name="wake">Gives the owner a turn.</param>
    public CommandDeadlines(PartitionId partition, PartitionServices services, Action wake)
    {
        var timeout = services.Limits.RequestTimeout;
        (_partition, _services, _interval) = (partition, services, timeout / 20 < s_rarest ? timeout / 20 : s_rarest);
        (_undecided, _decided) = (timeout * UndecidedShare, timeout - _interval);
        _ticks = new TickTimer(services.Time, _interval, () =>
        {
            _isDue = true;
            wake();
        });
    }

    private ShedLog Log => field ??= new(_services.Logging.CreateLogger(LogCategories.Partitions), _services.Time);

    /// <summary>Takes a command before the machine does. It may have used up its time in the mailbox.</summary>
    public void Add(WriteRequest command, Instant now)
    {
        if (command.Wait.IsLimited && !TryEnd(command, now))
            _waiting.Enqueue(command);
    }

    public void BeginTurn(Instant now)
    {
        while (_waiting.TryPeek(out var oldest) && oldest.IsComplete)
            _waiting.Dequeue();
        if (!_isDue)
            return;
        _isDue = false;
        for (var left = _waiting.Count; left > 0; left--)
        {
            if (_waiting.Dequeue() is { IsComplete: false } command)
                Add(command, now);
        }
    }

    public void EndTurn()
    {
        if (_waiting.Count > 0)
            _ticks.Arm();
    }

    public void Dispose() => _ticks.Dispose();

    private bool TryEnd(WriteRequest command, Instant now)
    {
        var waited = now.Since(command.StartedAt);
        if (command.Wait.IsDecided ? !command.Wait.IsLocal || waited < _decided : waited < _undecided)
            return false;
        command.Wait.Withdraw();
        var error = command.Wait.IsDecided ? PartitionErrors.NotDurableInTime(_partition) : Log.Shed(_partition);
        AnswerRun.Start(_services.Scheduler, new Reply(command, error));
        return true;
    }
}
