namespace Daybook.Core.Partition;

/// <summary>
/// Marks the commands that a reaction or timer sends, so that their ids are remembered for ever. It flows with the execution context, so
/// the mark does not depend on the options that a reaction or behavior passes on.
/// </summary>
internal sealed class CommandCause : IDisposable
{
    private static readonly AsyncLocal<CommandCause?> s_current = new();

    private readonly bool _rebuilds;
    private long _time;

    private CommandCause(DateTimeOffset time, bool rebuilds)
    {
        _time = Math.Max(1, time.ToUnixTimeSeconds());
        _rebuilds = rebuilds;
    }

    /// <summary>The <see cref="CommandOptions.CausedAt"/> of commands that are sent now; 0 outside of reactions and timers.</summary>
    public static long Time => s_current.Value is { } cause ? Volatile.Read(ref cause._time) : 0;

    /// <summary>The <see cref="CommandOptions.IsRebuilt"/> of commands that are sent now, if <see cref="Time"/> is not 0.</summary>
    public static bool Rebuilds => s_current.Value is { _rebuilds: true };

    /// <summary>Whether the event follows a traced timer, if <see cref="Time"/> is not 0. See <see cref="CommandChain.Waited"/>.</summary>
    public static bool FollowsTimer => s_current.Value is { HasWaited: true };

    private bool HasWaited { get; init; }

    /// <summary>Marks a stored command, which is the same in every attempt. The mark holds for the calling method and all that it starts,
    /// until the result is disposed.</summary>
    /// <param name="time">When the command was stored, or its timer was due.</param>
    public static CommandCause Enter(DateTimeOffset time) => s_current.Value = new CommandCause(time, rebuilds: false);

    /// <summary>The same for a reaction to an event, which builds its commands again in every attempt.</summary>
    public static CommandCause Enter(EventMetadata cause) => s_current.Value = new CommandCause(cause.Time, rebuilds: true)
    {
        HasWaited = cause.Headers?.ContainsKey(CommandChain.Waited) == true,
    };

    public void Dispose() => Volatile.Write(ref _time, 0);
}
