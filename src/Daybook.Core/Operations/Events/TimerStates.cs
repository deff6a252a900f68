using Daybook.Core.Model;

namespace Daybook.Core.Operations;

/// <summary>
/// Finds out which timers are pending, so that an export can say so on the line that sets each. The end of a timer is recorded in its
/// partition's own stream, which a filter or a script leaves out. Only the ids of pending timers are in memory.
/// </summary>
/// <param name="before">Events from this time on are ignored; null for none.</param>
internal sealed class TimerStates(DateTimeOffset? before)
{
    private readonly Dictionary<Guid, long> _pending = [];

    /// <summary>False once an event could not be read, because the serializer does not write JSON.</summary>
    public bool IsReadable { get; private set; } = true;

    public bool HasPending => _pending.Count > 0;

    /// <summary>Takes the next event of a partition.</summary>
    public void Add(RecordedEvent recorded)
    {
        if (recorded.Metadata.Time >= before)
            return;
        switch (recorded.Type)
        {
            case EngineEvents.Scheduled when TimerBodies.TimerOf(recorded) is { } timer:
                _pending[timer] = recorded.Version.Value;
                break;
            case EngineEvents.Cancelled when TimerBodies.TimerOf(recorded) is { } timer:
                _pending.Remove(timer);
                break;
            case EngineEvents.Ended when TimerBodies.EndedBy(recorded) is { } ended:
                foreach (var (timer, _) in ended.Where(each => _pending.GetValueOrDefault(each.Timer) == each.Version))
                    _pending.Remove(timer);
                break;
            case EngineEvents.Scheduled or EngineEvents.Cancelled or EngineEvents.Ended:
                IsReadable = false;
                break;
        }
    }

    /// <summary>The <see cref="EventJson.Timer"/> of an event; null if it sets no timer, or if that cannot be known.</summary>
    public string? StateOf(RecordedEvent recorded) =>
        !IsReadable || recorded.Type != EngineEvents.Scheduled || TimerBodies.TimerOf(recorded) is not { } timer ? null
        : _pending.GetValueOrDefault(timer) == recorded.Version.Value ? EventJson.PendingTimer
        : EventJson.EndedTimer;
}
