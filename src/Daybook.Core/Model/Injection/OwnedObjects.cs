using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Model;

/// <summary>
/// Objects of the application's classes that Daybook has created, and therefore disposes of, in reverse order. One that throws or hangs is
/// logged, and does not affect the others. Safe for many threads.
/// </summary>
internal sealed partial class OwnedObjects(ILogger logger, TimeProvider time) : IAsyncDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private Stack<object>? _owned = [];

    public ILogger Logger => logger;

    public bool IsDisposed => Volatile.Read(ref _owned) is null;

    /// <summary>Takes ownership. An object that comes too late is disposed at once.</summary>
    [Unsupervised("An object that arrives after its owner has closed is disposed at once, and a failure is logged.")]
    public T Own<T>(T created)
        where T : notnull
    {
        object boxed = created;
        if (boxed is not (IAsyncDisposable or IDisposable))
            return created;
        lock (_lock)
        {
            if (_owned is { } owned)
            {
                owned.Push(boxed);
                return created;
            }
        }
        _ = ReleaseAsync(boxed, logger);
        return created;
    }

    /// <summary>Disposes of one object as a container does: asynchronously if it can. Never throws.</summary>
    public static async Task ReleaseAsync(object created, ILogger logger)
    {
        try
        {
            if (created is IAsyncDisposable asynchronous)
                await asynchronous.DisposeAsync().ConfigureAwait(false);
            else
                (created as IDisposable)?.Dispose();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            LogNotDisposed(logger, created.GetType().Name, ExceptionText.Of(e));
        }
    }

    public async ValueTask DisposeAsync()
    {
        Stack<object>? owned;
        lock (_lock)
            (owned, _owned) = (_owned, null);
        foreach (var created in owned ?? [])
        {
            var releasing = ReleaseAsync(created, logger);
            await releasing.WaitAsync(s_patience, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!releasing.IsCompleted)
                LogNotDisposed(logger, created.GetType().Name, $"it did not finish within {s_patience.TotalSeconds} s");
        }
    }

    [LoggerMessage(1600, LogLevel.Warning, "Disposing of {Class} failed: {Reason}")]
    private static partial void LogNotDisposed(ILogger logger, string @class, string reason);
}
