using Daybook.Diagnostics;
using Daybook.Jobs;
using Daybook.Scheduling;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Supervision;

/// <summary>The background work of a silo. It starts and stops with the silo's stages, and a silo may have no book.</summary>
internal sealed class SiloJobs(ILoggerFactory logging) : IDisposable
{
    private readonly CancellationTokenSource _ended = new();
    private readonly JobSupervisor _all =
        new(Scheduler.ThreadPool, TimeProvider.System, logging.CreateSafeLogger(JobSupervisor.LogCategory));

    /// <summary>The lifetime for all jobs, because a host whose start has failed is disposed without being stopped.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>Registers the clock of a silo's background work, and what ends that work even after a failed start.</summary>
    public static void AddTo(IServiceCollection services)
    {
        services.TryAddSingleton<SiloJobs>();
        ClusterClockAttribute.AddTo(services);
        DirectoryShutdown.AddTo(services);
    }

    /// <summary>Registers it, with its jobs in the status of the host's book.</summary>
    public static void AddToBook(IServiceCollection services)
    {
        AddTo(services);
        services.TryAddEnumerable(ServiceDescriptor.Singleton<ILifecycleParticipant<ISiloLifecycle>, BookLink>());
    }

    /// <summary>Creates the supervisor of jobs that stop at one stage.</summary>
    public JobSupervisor NewScope(Scheduler scheduler, TimeProvider time) => _all.Include(new(scheduler, time, _all.Logger));

    /// <summary>Stops the jobs of a scope, and waits for them while the host allows it.</summary>
    public static async Task StopAsync(JobSupervisor scope, CancellationToken cancellationToken) =>
        await scope.DisposeAsync().AsTask().WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    public void Dispose() => _ended.Cancel();

    internal sealed class BookLink(SiloJobs jobs, IBookHost host) : ILifecycleParticipant<ISiloLifecycle>
    {
        public void Participate(ISiloLifecycle lifecycle) => lifecycle.Subscribe(
            nameof(SiloJobs), ServiceLifecycleStage.RuntimeInitialize, _ => Task.FromResult(host.Node.Jobs.Include(jobs._all)));
    }
}
