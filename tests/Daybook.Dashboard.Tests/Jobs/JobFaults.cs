using System.Collections.Concurrent;
using Daybook.Jobs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Daybook.Servers;

public enum JobFault
{
    Throw,
    Hang,
    LoseReply,
    LosePartition,
}

/// <summary>Breaks each kind of job from its first step on, until the progress check names it.</summary>
internal sealed class JobFaults(JobFault fault)
{
    private const string Message = "The fault was injected.";

    private readonly ConcurrentDictionary<string, TaskCompletionSource> _ended = new();
    private readonly ConcurrentDictionary<Job, bool> _broken = new();

    public IServiceProvider Services { get; set; } = null!;

    /// <summary>The kinds that were broken and named.</summary>
    public IEnumerable<string> Named => _ended.Where(each => each.Value.Task.IsCompleted).Select(each => each.Key).Order();

    private Book Book => Services.GetRequiredService<IBookHost>().Local!;

    public void AddTo(DaybookBuilder book) => book.Setup.Adjust(seams => seams with { Steps = Intercept });

    /// <summary>Ends faults while some work runs, which can only finish if the jobs continue afterwards.</summary>
    public async Task DuringAsync(Task work)
    {
        await UntilAsync(() => work.IsCompleted, "the work is done");
        await work;
    }

    public async Task<T> DuringAsync<T>(Task<T> work)
    {
        await DuringAsync((Task)work);
        return await work;
    }

    /// <summary>Breaks the jobs that have had no work so far, and waits until all jobs have finished.</summary>
    public async Task FinishAsync()
    {
        await UntilAsync(() =>
        {
            var left = Book.Jobs.All.Where(job => !Named.Contains(job.Options.Name)).ToList();
            left.FindAll(job => !_broken.ContainsKey(job)).ForEach(job => job.RunNow());
            return left.Count == 0;
        }, "each job was named");
        await DuringAsync(Wait.UntilAsync(async () => (await ProgressAsync()).Status == HealthStatus.Healthy, "the progress check passes"));
        await DuringAsync(Book.Jobs.IdleAsync().AsTask());
    }

    private JobStep Intercept(Job job, JobStep step)
    {
        var ended = _ended.GetOrAdd(job.Options.Name, _ => new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        return ended.IsCompleted ? step : async (_, token) =>
        {
            job.Progress.StuckAfter = TimeSpan.Zero;
            _broken[job] = true;
            if (fault == JobFault.LoseReply)
                await RunUntilPauseAsync(job, step, token);
            if (fault is JobFault.Throw or JobFault.LoseReply)
                throw new IOException(Message);
            await ended.WaitAsync(token);
            return await step(job, token);
        };
    }

    /// <summary>A step that drives a machine never returns, so it is cancelled once it has done its work.</summary>
    private static async Task RunUntilPauseAsync(Job job, JobStep step, CancellationToken token)
    {
        var cut = CancellationTokenSource.CreateLinkedTokenSource(token); // not disposed: what the step opens may keep the token
        Task running = step(job, cut.Token).AsTask();
        await Wait.UntilAsync(() => running.IsCompleted || !job.Progress.IsActive, "the step pauses", null, CancellationToken.None);
        if (!running.IsCompleted)
            await cut.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task UntilAsync(Func<bool> holds, string what)
    {
        try
        {
            await Wait.UntilAsync(async () => await EndNamedFaultsAsync() & holds(), what);
        }
        catch (TimeoutException e)
        {
            var open = Book.Jobs.Status().Where(job => job.State != JobState.Idle || !Named.Contains(job.Name));
            throw new TimeoutException($"{e.Message}\n{string.Join('\n', open)}", e);
        }
    }

    /// <returns>Whether no job is broken.</returns>
    private async Task<bool> EndNamedFaultsAsync()
    {
        var broken = _broken.Where(each => each.Value).Select(each => each.Key).ToList();
        var found = broken.Count == 0 ? null : (await ProgressAsync()).Data;
        foreach (var job in broken)
        {
            var ended = _ended[job.Options.Name];
            if (!ended.Task.IsCompleted && found!.GetValueOrDefault($"job {job.Status().Title()}") is string problem
                && (fault is JobFault.Hang or JobFault.LosePartition || problem.Contains(Message, StringComparison.Ordinal)))
            {
                if (fault == JobFault.LosePartition && job.Options.Partition is not null)
                    await TakePartitionAsync(job);
                ended.SetResult();
            }
            if (ended.Task.IsCompleted || !job.IsBusy)
                (_broken[job], job.Progress.StuckAfter) = (false, job.Options.StuckAfter);
        }
        foreach (var job in _broken.Keys.Where(job => _ended[job.Options.Name].Task.IsCompleted
            && job.Status().Reason == $"{nameof(IOException)}: {Message}"))
            job.RunNow(); // some would back off for minutes
        return !_broken.Values.Any(isBroken => isBroken);
    }

    /// <summary>A job ends with the ownership. Only a subscriber keeps its partitions, whoever owns them.</summary>
    private Task TakePartitionAsync(Job job) => Wait.UntilAsync(() =>
    {
        if (Book.Jobs.All.Contains(job))
            Book.StepDown(new DaybookException(ErrorCode.Unavailable, Message));
        return !Book.Jobs.All.Contains(job) || job.Options.Name.StartsWith("subscription-", StringComparison.Ordinal);
    }, $"{job.Status().Title()} ends with its ownership");

    private async Task<HealthReportEntry> ProgressAsync() =>
        (await Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(check => check.Tags.Contains("progress")))
        .Entries["daybook-progress"];
}
