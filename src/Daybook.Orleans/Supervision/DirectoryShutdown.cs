using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Daybook.Orleans.Supervision;

/// <summary>
/// Stops Orleans' grain directories when a silo is disposed after a failed start. Orleans never stops such a silo, and each directory
/// would then spin on the ended stream of membership updates until the process exits. Stopping the whole silo instead would write to
/// the membership table of a cluster that has refused it.
/// </summary>
internal sealed class DirectoryShutdown(IServiceProvider services) : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private ILifecycleObserver[] _running = [];

    public static void AddTo(IServiceCollection services) =>
        services.TryAddEnumerable(ServiceDescriptor.Singleton<ILifecycleParticipant<ISiloLifecycle>, DirectoryShutdown>());

    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(DirectoryShutdown), ServiceLifecycleStage.First, StartAsync, StopAsync);

    public void Dispose()
    {
        foreach (var directory in Interlocked.Exchange(ref _running, []))
            directory.OnStop(new CancellationToken(canceled: true)).Ignore();
    }

    private Task StartAsync(CancellationToken cancellationToken)
    {
        var recorder = new Recorder();
        foreach (var participant in services.GetServices<ILifecycleParticipant<ISiloLifecycle>>())
        {
            // Orleans' types are internal.
            if (participant is IWrapper || participant?.GetType().Name is "LocalGrainDirectory" or "DistributedGrainDirectory")
                participant.Participate(recorder);
        }
        _running = [.. recorder.Observers];
        return Task.CompletedTask;
    }

    private Task StopAsync(CancellationToken cancellationToken)
    {
        _running = [];
        return Task.CompletedTask;
    }

    /// <summary>Marks a participant that stands for a directory.</summary>
    internal interface IWrapper;

    /// <summary>Collects the observers that start and stop the loops. Those of later stages hand entries over to other silos.</summary>
    private sealed class Recorder : ISiloLifecycle, IDisposable
    {
        public List<ILifecycleObserver> Observers { get; } = [];

        public int HighestCompletedStage => ServiceLifecycleStage.First;

        public int LowestStoppedStage => ServiceLifecycleStage.Last;

        public IDisposable Subscribe(string observerName, int stage, ILifecycleObserver observer)
        {
            if (stage <= ServiceLifecycleStage.RuntimeServices)
                Observers.Add(observer);
            return this;
        }

        public void Dispose() => Observers.Clear();
    }
}
