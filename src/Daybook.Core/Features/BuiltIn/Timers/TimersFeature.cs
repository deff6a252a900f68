using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Adds timers to a model: their events, and how a scheduled command becomes one.</summary>
internal sealed class TimersFeature : IModelFeature
{
    private const int MaxName = 200;

    public IJsonTypeInfoResolver Json => TimerJson.Default;

    public void Describe(ExaminedTypes types)
    {
        types.Add(typeof(CommandScheduled), isIdentity: false);
        types.Add(typeof(CancelledCommand), isIdentity: true);
        types.Add(typeof(TimersEnded), isIdentity: false);
        types.Add(typeof(TimerAdopted), isIdentity: false);
        types.Add(typeof(TimersLost), isIdentity: true);
        types.Add(typeof(TimerRedacted), isIdentity: false);
    }

    /// <summary>The events are always known, so that streams stay readable in a book that has stopped running timers.</summary>
    public void AddTypes(BookModelBuilder model)
    {
        model.AddEvent(typeof(CommandScheduled));
        model.AddEvent(typeof(CancelledCommand));
        model.AddEvent(typeof(TimersEnded));
        model.AddEvent(typeof(TimerAdopted));
        model.AddEvent(typeof(TimersLost));
        model.AddEvent(typeof(TimerRedacted));
    }

    public void Compile(BookModelBuilder model, EventCodec codec)
    {
        var commands = model.Bindings.ToDictionary(binding => binding.CommandType);
        codec.Schedule = model.HasTimers ? scheduled => Store(scheduled, commands) : Refuse;
        foreach (var aggregate in model.Aggregates)
            aggregate.TrailingEvents = model.HasTimers ? EngineEvents.OfTimers : null;
    }

    /// <exception cref="DaybookException">No handler takes the command (<see cref="ErrorCode.UnknownType"/>), or it cannot be stored
    /// (<see cref="ErrorCode.HandlerFailed"/>).</exception>
    private static CommandScheduled Store(ScheduledCommand scheduled, Dictionary<Type, CommandBinding> commands)
    {
        if (scheduled is not { Command: not null, Name.Length: > 0 and <= MaxName })
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"A timer needs a command, and a name of 1 to {MaxName} characters; it is '{scheduled.Name}'.");
        WellFormed.Check(scheduled.Name, "The name of a timer");
        var type = scheduled.Command.GetType();
        if (!commands.TryGetValue(type, out var binding))
            throw new DaybookException(ErrorCode.UnknownType,
                $"The timer '{scheduled.Name}' would send a '{type}', for which no handler is registered.");
        try
        {
            var body = binding.Form.Store(scheduled.Command);
            return new CommandScheduled(scheduled.Name, scheduled.At.ToUniversalTime(), CommandNames.FullNameOf(type), body);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"The command '{type}' of the timer '{scheduled.Name}' cannot be serialized: {ExceptionText.Of(e)}", e);
        }
    }

    private static CommandScheduled Refuse(ScheduledCommand scheduled) => throw new DaybookException(ErrorCode.HandlerFailed,
        $"The timer '{scheduled.Name}' would never send its command, because timers are not enabled for the book; call AddTimers() "
            + "on its builder.");
}
