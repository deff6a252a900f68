using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Operations;

/// <summary>Finds the pending timers whose commands a release cannot send. It reads each as the timer would.</summary>
/// <param name="model">The program's types.</param>
internal sealed class StoredTimers(BookModel model)
{
    private readonly Dictionary<Guid, Pending> _pending = [];

    /// <summary>Call it after all events were added.</summary>
    public async Task<List<ReleaseFailure>> FailuresAsync(CancellationToken cancellationToken)
    {
        var failures = new List<ReleaseFailure>();
        foreach (var (type, stream, version, timer) in _pending.Values.OrderBy(each => each.Stream).ThenBy(each => each.Version.Value))
        {
            try
            {
                var binding = model.Names.Find(timer.Command);
                var body = await SealedCommands.OpenAsync(
                    model.Codec, ShapeStamp.OrFirst(timer.Body), binding.CommandType, cancellationToken).ConfigureAwait(false);
                binding.Accept(new CommandBody(body, model.Codec.Serializer));
            }
            catch (DaybookException e)
            {
                failures.Add(new(type, stream, version,
                    $"The pending timer '{timer.Name}' cannot send its command '{timer.Command}'. {e.Message}"));
            }
        }
        return failures;
    }

    public void Add(RecordedEvent recorded)
    {
        var type = model.Codec.TypeOf(new EventData(recorded.Type, recorded.Data));
        if (type != typeof(CommandScheduled) && type != typeof(CancelledCommand) && type != typeof(TimersEnded))
            return;
        switch (TryRead(recorded))
        {
            case CommandScheduled scheduled when model.AggregateOf(recorded.Stream) is not null: // else it may belong to a plugin
                _pending[TimerTable.TimerOf(recorded, scheduled.Name)] = new(recorded.Type, recorded.Stream, recorded.Version, scheduled);
                break;
            case CancelledCommand cancelled:
                _pending.Remove(TimerTable.TimerOf(recorded, cancelled.Name));
                break;
            case TimersEnded ended:
                foreach (var timer in ended.Timers.Where(timer => _pending.GetValueOrDefault(timer.Timer)?.Version.Value == timer.Version))
                    _pending.Remove(timer.Timer);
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

    private sealed record Pending(string EventType, StreamId Stream, StreamVersion Version, CommandScheduled Timer);
}
