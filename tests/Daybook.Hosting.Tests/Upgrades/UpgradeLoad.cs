using Daybook.Hosting.Tests.Templates;

namespace Daybook.Hosting.Tests.Upgrades;

/// <summary>
/// Runs all workloads on a deployment, in steps: some rounds of requests, and then a wait for their timers and reactions. Without the wait,
/// those would fall ever further behind. The models last while the load stops and starts.
/// </summary>
internal sealed class UpgradeLoad(Deployment deployment) : IDisposable
{
    private const int RoundsPerStep = 5;

    private readonly IWorkload[] _workloads = [new PaymentWorkload()];
    private Task _running = Task.CompletedTask;
    private volatile bool _isStopped, _isRushing;
    private volatile int _steps;

    public void Start()
    {
        _isStopped = false;
        _running = RunAsync();
    }

    /// <summary>Waits for the current step and a whole further one, and throws if a request has failed.</summary>
    public Task ContinuesAsync() => StepsAsync(2);

    /// <summary>Sends without pauses while something happens, so that it meets commands in flight and a backlog.</summary>
    public async Task RushesDuringAsync(Func<Task> action)
    {
        _isRushing = true;
        await StepsAsync(1);
        await action();
        _isRushing = false;
    }

    /// <summary>Runs one step while the load is stopped, and one more round, whose timers are left for the next process.</summary>
    public async Task RunBrieflyAsync()
    {
        await SendAsync(RoundsPerStep);
        await CatchUpAsync(unless: () => false);
        await SendAsync(1);
    }

    public async Task StopAndVerifyAsync()
    {
        _isStopped = true;
        await _running;
        await CatchUpAsync(unless: () => false);
        foreach (var workload in _workloads)
            await workload.VerifyAsync(deployment);
    }

    public void Dispose() => _isStopped = true;

    private async Task RunAsync()
    {
        while (!_isStopped)
        {
            await SendAsync(RoundsPerStep);
            await CatchUpAsync(unless: () => _isRushing || _isStopped);
            Interlocked.Increment(ref _steps);
        }
    }

    private async Task StepsAsync(int count)
    {
        var goal = _steps + count;
        await Wait.UntilAsync(() => _running.IsCompleted || _steps >= goal, "the load had made progress", 5 * Wait.Limit);
        if (_running.IsCompleted)
            await _running;
    }

    private async Task SendAsync(int rounds)
    {
        for (var round = 0; round < rounds; round++)
            await Task.WhenAll(_workloads.Select(workload => workload.SendAsync(deployment)));
    }

    private async Task CatchUpAsync(Func<bool> unless)
    {
        foreach (var workload in _workloads)
        {
            await Wait.UntilAsync(async () => unless() || await workload.HasCaughtUpAsync(deployment),
                $"the background work of {workload.GetType().Name} was done", 3 * Wait.Limit);
        }
    }
}
