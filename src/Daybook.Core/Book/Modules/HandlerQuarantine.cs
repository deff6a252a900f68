using Daybook.Core.Model;

namespace Daybook;

/// <summary>Counts the failures of a plugin's handler. One that keeps failing is not called until it is released. Thread-safe.</summary>
/// <param name="plugin">The plugin, for messages.</param>
/// <param name="command">The name of the command.</param>
/// <param name="maxFailures">The number of consecutive failures that quarantines it.</param>
internal sealed class HandlerQuarantine(string plugin, string command, int maxFailures) : IHandlerGuard
{
    private int _failures;
    private volatile string _last = "";

    public string Command => command;

    /// <summary>The last failure, if the handler is quarantined; null otherwise.</summary>
    public string? LastFailure => Volatile.Read(ref _failures) >= maxFailures ? _last : null;

    public void Enter()
    {
        if (LastFailure is { } last)
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"The command '{command}' is quarantined: its handler in the plugin '{plugin}' failed {maxFailures} times in a row, the " +
                $"last time with: {last} Load a working version, or call IPlugins.Release.");
    }

    public void Succeeded()
    {
        if (LastFailure is null && _failures != 0)
            Release();
    }

    public void Failed(string why)
    {
        _last = why;
        Interlocked.Increment(ref _failures);
    }

    public void Release() => Volatile.Write(ref _failures, 0);
}
