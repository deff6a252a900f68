using Daybook.Coordination;
using Daybook.Diagnostics;
using Daybook.Hosting;
using Daybook.Orleans.Supervision;
using Daybook.Scheduling;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Replicas;

/// <summary>
/// Starts a silo, which needs the book's store. While the book waits for an operator, the silo starts in the background, so
/// that the host opens its ports and can report the stop. Unless the application has added the silo itself, it follows the book: it starts
/// at the first call of an earlier hosted service, and stops after all of them.
/// </summary>
[Unsupervised("The host waits for the start and the stop. It is not ready until a late start ends, and stops if that fails.")]
internal sealed partial class DeferredSilo(
    IHostedService silo, BookHost host, IHostApplicationLifetime application, [ClusterClock] TimeProvider time, ILogger<DeferredSilo> log)
    : IHostedService, IDisposable
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_abortTimeout = TimeSpan.FromSeconds(5);

    private readonly ILogger _log = SafeLogger.Of(log);
    private readonly CancellationTokenSource _abort = new();
    private readonly Lock _lock = new();
    private Task? _starting;
    private Task? _stopping;
    private Func<DaybookException?>? _refusal;
    private bool _followsBook;

    /// <summary>Adds a silo unless the application has, and wraps its hosted service. Under a build tool, that service is removed, so that
    /// the silo joins no cluster.</summary>
    /// <param name="services">The container.</param>
    /// <param name="refusal">Returns an error that ends the start, which Orleans would otherwise retry for minutes.</param>
    public static void AddTo(IServiceCollection services, Func<IServiceProvider, DaybookException?>? refusal = null)
    {
        var isApplications = services.Any(service => service.ServiceType == typeof(ILocalSiloDetails));
        services.AddOrleans(static _ => { });
        var original = services.FirstOrDefault(service => service.ServiceType == typeof(IHostedService)
            && service.ImplementationType is { Name: "SiloHostedService" } type && type.Assembly == typeof(Silo).Assembly);
        if (original is null)
            return; // the application starts its silo in another way
        if (BuildTool.IsRunning)
            services.Remove(original);
        else
            services[services.IndexOf(original)] = ServiceDescriptor.Singleton<IHostedService, DeferredSilo>(Create);

        DeferredSilo Create(IServiceProvider provider)
        {
            var deferred = ActivatorUtilities.CreateInstance<DeferredSilo>(
                provider, ActivatorUtilities.CreateInstance(provider, original.ImplementationType!));
            deferred._refusal = () => refusal?.Invoke(provider);
            if (!isApplications)
                deferred.FollowBook();
            return deferred;
        }
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        using var aborting = cancellationToken.Register(_abort.Cancel);
        var starting = StartSilo();
        while (!starting.IsCompleted)
        {
            if (BookStop.AwaitsOperator(((IBookHost)host).Node.Stop))
            {
                _ = FinishAsync(starting);
                return;
            }
            if (_refusal?.Invoke() is { } refusal)
            {
                _abort.Cancel();
                await starting.WaitAsync(s_abortTimeout, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                throw refusal;
            }
            await starting.WaitAsync(s_interval, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        await starting.ConfigureAwait(false);
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        host.NoteStopping(cancellationToken);
        return _followsBook ? Task.CompletedTask : StopSilo(cancellationToken);
    }

    public void Dispose()
    {
        if (_starting is { IsCompleted: false })
            _abort.Cancel();
    }

    private void FollowBook() => (_followsBook, host.FirstCall, host.BeforeStop) = (true, () => StartSilo(), StopSilo);

    private Task StartSilo()
    {
        lock (_lock)
            return _starting ??= StartSiloAsync();
    }

    private Task StopSilo(CancellationToken cancellationToken)
    {
        lock (_lock)
            return _stopping ??= StopSiloAsync(cancellationToken);
    }

    private async Task StartSiloAsync()
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding); // leaves the locks of the caller
        await silo.StartAsync(_abort.Token).ConfigureAwait(false);
    }

    /// <summary>Orleans cannot stop a silo that has not finished starting.</summary>
    private async Task StopSiloAsync(CancellationToken cancellationToken)
    {
        if (_starting is { IsCompleted: false } starting)
        {
            _abort.Cancel();
            await starting.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        if (_starting is { IsCompletedSuccessfully: true })
            await silo.StopAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task FinishAsync(Task starting)
    {
        await starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (starting.IsCompletedSuccessfully || _abort.IsCancellationRequested)
            return;
        LogFailed(starting.Exception?.GetBaseException());
        application.StopApplication();
    }

    [LoggerMessage(1448, LogLevel.Critical, "This host is stopping, because its silo could not start after the book was resumed")]
    private partial void LogFailed(Exception? failure);
}
