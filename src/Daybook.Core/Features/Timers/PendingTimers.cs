namespace Daybook.Core.Features;

/// <summary>The timers that were set and have not ended, folded in memory from their events.</summary>
internal sealed class PendingTimers
{
    private readonly Dictionary<Guid, (RecordedEvent SetBy, CommandScheduled Timer)> _pending = [];

    public IReadOnlyCollection<(RecordedEvent SetBy, CommandScheduled Timer)> All => _pending.Values;

    public void Apply(RecordedEvent recorded, object body)
    {
        switch (body)
        {
            case CommandScheduled e:
                _pending[TimerTable.TimerOf(recorded, e.Name)] = (recorded with { Data = default }, e);
                break;
            case TimerAdopted e: // its name is lost
                _pending[e.Timer] = (recorded with { Data = default }, new($"{e.Timer}", e.At, e.Command.Type, e.Command.Body));
                break;
            case CancelledCommand e:
                _pending.Remove(TimerTable.TimerOf(recorded, e.Name));
                break;
            case TimersEnded e:
                foreach (var ended in e.Timers.Where(one => _pending.GetValueOrDefault(one.Timer).SetBy?.Version.Value == one.Version))
                    _pending.Remove(ended.Timer);
                break;
        }
    }
}
