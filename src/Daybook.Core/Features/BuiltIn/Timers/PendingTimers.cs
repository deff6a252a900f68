namespace Daybook.Core.Features;

/// <summary>The timers that were set and have not ended, folded in memory from their events.</summary>
/// <param name="mostDetails">How many are kept with their events. Of the others, only the id and version are kept.</param>
internal sealed class PendingTimers(int mostDetails = int.MaxValue)
{
    private const int BytesPerDetail = 700;
    private const int BytesPerId = 36;

    private readonly Dictionary<Guid, (RecordedEvent SetBy, CommandScheduled Timer)> _pending = [];
    private readonly Dictionary<Guid, long> _others = [];

    /// <summary>All timers that are kept with their events.</summary>
    public IReadOnlyCollection<(RecordedEvent SetBy, CommandScheduled Timer)> All => _pending.Values;

    public int Count => _pending.Count + _others.Count;

    /// <summary>Its memory, without the bodies of commands.</summary>
    public long Bytes => ((long)_pending.Count * BytesPerDetail) + ((long)_others.Capacity * BytesPerId);

    public void Apply(RecordedEvent recorded, object body)
    {
        switch (body)
        {
            case CommandScheduled e:
                Set(TimerTable.TimerOf(recorded, e.Name), recorded, e);
                break;
            case TimerAdopted e: // its name is lost
                Set(e.Timer, recorded, new($"{e.Timer}", e.At, e.Command.Type, e.Command.Body));
                break;
            case CancelledCommand e:
                Remove(TimerTable.TimerOf(recorded, e.Name));
                break;
            case TimersEnded e:
                foreach (var ended in e.Timers.Where(one => VersionOf(one.Timer) == one.Version))
                    Remove(ended.Timer);
                break;
        }
    }

    /// <summary>The version that set a timer; null if it is not pending.</summary>
    public long? VersionOf(Guid timer) =>
        _others.TryGetValue(timer, out var version) ? version : _pending.GetValueOrDefault(timer).SetBy?.Version.Value;

    private void Set(Guid timer, RecordedEvent recorded, CommandScheduled scheduled)
    {
        Remove(timer);
        if (_pending.Count < mostDetails)
            _pending[timer] = (recorded with { Data = default }, scheduled);
        else
            _others[timer] = recorded.Version.Value;
    }

    private void Remove(Guid timer)
    {
        _pending.Remove(timer);
        _others.Remove(timer);
    }
}
