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

    private CommandCause(long time, bool rebuilds) => (_time, _rebuilds) = (time, rebuilds);

    /// <summary>The <see cref="CommandOptions.CausedAt"/> of commands that are sent now; 0 outside of reactions and timers.</summary>
    public static long Time => s_current.Value is { } cause ? Volatile.Read(ref cause._time) : 0;

    /// <summary>The <see cref="CommandOptions.IsRebuilt"/> of commands that are sent now, if <see cref="Time"/> is not 0.</summary>
    public static bool Rebuilds => s_current.Value is { _rebuilds: true };

    /// <summary>Holds for the calling method and all that it starts, until the result is disposed.</summary>
    /// <param name="time">When the event was recorded, or the timer was due.</param>
    /// <param name="rebuilds">True for a reaction; false if every attempt sends the same stored command.</param>
    public static CommandCause Enter(DateTimeOffset time, bool rebuilds = false) =>
        s_current.Value = new CommandCause(Math.Max(1, time.ToUnixTimeSeconds()), rebuilds);

    public void Dispose() => Volatile.Write(ref _time, 0);
}
