namespace Daybook.Testing.Tests.Lives;

/// <summary>
/// Lets a simulation call a real server. Its one thread waits for each call and gets a completed task, so nothing continues on another
/// thread, and no simulated time passes.
/// </summary>
internal static class Blocking
{
    /// <summary>Makes a read on another thread. On this one, a burst would hold it back until the caller returns.</summary>
    public static ValueTask<T> Read<T>(Func<ValueTask<T>> read) => new(Task.Run(() => read().AsTask()).Block());

    public static ValueTask<T> Block<T>(this ValueTask<T> call) => new(call.AsTask().Block());

    public static ValueTask Block(this ValueTask call) => new(call.AsTask().Block());

    public static TTask Block<TTask>(this TTask call)
        where TTask : Task
    {
        call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
        return call;
    }
}
