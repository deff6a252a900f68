using Daybook.Core.Inputs;
using Daybook.Core.Modeling;
using Daybook.Core.Serialization;
using Daybook.Core.Timers;

namespace Daybook.Testing.Releases;

/// <summary>Finds the pending timers whose commands a release cannot send. It reads each as the timer would.</summary>
/// <param name="model">The program's types.</param>
internal sealed class StoredTimers(BookModel model)
{
    private readonly Dictionary<Guid, StoredEventFailure> _failing = [];

    public IEnumerable<StoredEventFailure> Failures =>
        _failing.Values.OrderBy(failure => failure.Stream).ThenBy(failure => failure.Version.Value);

    public void Add(RecordedEvent recorded)
    {
        var type = model.Codec.TypeOf(new EventData(recorded.Type, recorded.Data));
        if (type != typeof(CommandScheduled) && type != typeof(CancelledCommand) && type != typeof(TimersEnded))
            return;
        switch (TryRead(recorded))
        {
            case CommandScheduled scheduled:
                Schedule(recorded, scheduled);
                break;
            case CancelledCommand cancelled:
                _failing.Remove(TimerTable.TimerOf(recorded, cancelled.Name));
                break;
            case TimersEnded ended:
                foreach (var timer in ended.Timers.Where(timer => _failing.GetValueOrDefault(timer.Timer)?.Version.Value == timer.Version))
                    _failing.Remove(timer.Timer);
                break;
        }
    }

    private object? TryRead(RecordedEvent recorded)
    {
        try
        {
            return model.Codec.Read(recorded.Type, recorded.Data.Span);
        }
        catch (DaybookException)
        {
            return null; // the fold reports it
        }
    }

    private void Schedule(RecordedEvent recorded, CommandScheduled scheduled)
    {
        _failing.Remove(TimerTable.TimerOf(recorded, scheduled.Name));
        try
        {
            if (model.AggregateOf(recorded.Stream) is not null) // else it may belong to a plugin
                model.Names.Find(scheduled.Command).Accept(new CommandBody(scheduled.Body, model.Codec.Serializer));
        }
        catch (DaybookException e)
        {
            _failing[TimerTable.TimerOf(recorded, scheduled.Name)] = new(recorded.Type, recorded.Stream, recorded.Version,
                $"The pending timer '{scheduled.Name}' cannot send its command '{scheduled.Command}'. {e.Message}");
        }
    }
}
