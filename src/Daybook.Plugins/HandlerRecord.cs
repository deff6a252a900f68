using Daybook.Core.Model;

namespace Daybook.Plugins;

/// <summary>How a plugin's handler does. One that keeps failing is not called any more, until it is released. Safe for many
/// threads.</summary>
/// <param name="plugin">The plugin, for messages.</param>
/// <param name="command">The name of the command.</param>
/// <param name="most">How many failures in a row are too many.</param>
internal sealed class HandlerRecord(string plugin, string command, int most) : IHandlerGuard
{
    private int _failures;
    private volatile string _last = "";

    public string Command => command;

    /// <summary>The last failure, if the handler is quarantined; null otherwise.</summary>
    public string? Quarantine => Volatile.Read(ref _failures) >= most ? _last : null;

    public void Enter()
    {
        if (Quarantine is { } last)
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"The command '{command}' is quarantined: its handler in the plugin '{plugin}' failed {most} times in a row, " +
                $"the last time with: {last} Load a version that works, or call {nameof(IPlugins)}.{nameof(IPlugins.Release)}.");
    }

    public void Succeeded()
    {
        if (Quarantine is null && _failures != 0)
            Release();
    }

    public void Failed(string why)
    {
        _last = why;
        Interlocked.Increment(ref _failures);
    }

    public void Release() => Volatile.Write(ref _failures, 0);
}
