using Daybook.Scheduling;

namespace Daybook;

/// <summary>Work that an open book does in the background, until it is closed.</summary>
/// <param name="run">Does it until it is cancelled.</param>
/// <param name="scheduler">The scheduler of the book.</param>
internal sealed class BackgroundWork(Func<CancellationToken, Task> run, Scheduler scheduler) : IAsyncDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private Task _running = Task.CompletedTask;

    public void Start() => _running = run(_stopping.Token);

    public async ValueTask DisposeAsync()
    {
        await scheduler.CancelAsync(_stopping).ConfigureAwait(false);
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stopping.Dispose();
    }
}
