using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>
/// Keeps the due timers of suspended tenants in a partition's queue. They collect at its front, so a round begins after them, and other
/// tenants' timers do not pay for them. One round runs at a time; any thread may call <see cref="Reconsider"/>.
/// </summary>
internal sealed class HeldTimers(PartitionId partition, ClosedTenants tenants)
{
    private readonly Lock _lock = new();
    private DateTimeOffset _earliestNews = DateTimeOffset.MaxValue;

    /// <summary>The last of the held timers at the front.</summary>
    private EndedTimer? _last;
    private bool _isAtFront;

    /// <summary>The queue may have a timer to send at a time that earlier rounds have passed.</summary>
    public void Reconsider(DateTimeOffset at)
    {
        lock (_lock)
            _earliestNews = at < _earliestNews ? at : _earliestNews;
    }

    /// <returns>The key at which the round begins.</returns>
    public string BeginRound()
    {
        lock (_lock)
            (_last, _earliestNews, _isAtFront) = (_earliestNews <= _last?.At ? null : _last, DateTimeOffset.MaxValue, true);
        return _last is null ? TimerTable.QueueOf(partition) : TimerTable.PlaceOf(partition, _last) + '/';
    }

    /// <summary>The next due timers of the round, without those that are held.</summary>
    public List<TimerRow> Without(List<TimerRow> due) => due.FindAll(row =>
    {
        var isHeld = tenants.IsSuspended(row.Command?.Scope());
        _isAtFront &= isHeld;
        _last = _isAtFront ? row.Ended : _last;
        return !isHeld;
    });
}
