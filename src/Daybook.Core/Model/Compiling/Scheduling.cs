namespace Daybook.Core.Model;

/// <summary>Makes the events of scheduled commands, in a book that sends them.</summary>
/// <param name="commands">The handlers by the type of their command.</param>
internal sealed class Scheduling(IReadOnlyDictionary<Type, CommandBinding> commands)
{
    private const int MaxName = 200;

    /// <exception cref="DaybookException">No handler takes the command (<see cref="ErrorCode.UnknownType"/>), or it cannot be stored
    /// (<see cref="ErrorCode.HandlerFailed"/>).</exception>
    public CommandScheduled Store(ScheduledCommand scheduled)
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

    /// <summary>Refuses scheduled commands in a book that sends none.</summary>
    public static CommandScheduled Refuse(ScheduledCommand scheduled) => throw new DaybookException(ErrorCode.HandlerFailed,
        $"The timer '{scheduled.Name}' would never send its command, since the book runs no timers; call AddTimers() on its builder.");
}
