using System.Security.Cryptography.X509Certificates;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Diagnostics;
using Daybook.Jobs;
using Daybook.Orleans.Partitions;
using Daybook.Orleans.Relay;
using Daybook.Orleans.Supervision;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Security;

/// <summary>Which connections a replica or silo allows. While it starts, it has no certificate and is not open, so it allows none.
/// </summary>
/// <param name="Certificate">What both ends must present.</param>
/// <param name="Ended">Cancelled when other terms apply.</param>
internal sealed record Terms(X509Certificate2? Certificate, CancellationToken Ended)
{
    /// <summary>Whether connections are not authenticated, because silos of 0.6.0 may be running.</summary>
    public bool IsOpen { get; init; }
}

/// <summary>Follows the book's level and secret. While the coordinator is down, the last terms stay in force.</summary>
internal sealed partial class ReplicaTrust(
    IBookHost host, SiloPorts ports, Scheduler scheduler, [ClusterClock] TimeProvider time, SiloJobs jobs, ILogger<ReplicaTrust> log,
    BookSilos? silos = null)
    : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_reconnecting = TimeSpan.FromMinutes(1);

    /// <summary>Strangers who connect must not put load on the coordinator.</summary>
    private static readonly TimeSpan s_shortestPause = TimeSpan.FromMilliseconds(100);

    private readonly ILogger _log = SafeLogger.Of(log);
    private readonly JobSupervisor _jobs = jobs.NewScope(scheduler, time);
    private readonly LastTime _read = new(time), _changed = new(time), _loaded = new(time);
    private CancellationTokenSource _ended = new();
    private volatile Terms _terms = new(null, default);
    private volatile Job? _job;
    private byte[] _secret = [];

    /// <summary>For how long an inherited certificate stays in use. The stopped silos that need it cannot report that they are alive, so
    /// Orleans soon lets others join without reaching them.</summary>
    public TimeSpan Inheritance { get; set; } = TimeSpan.FromMinutes(10);

    /// <summary>Whether connections were closed recently. A busy replica may be slow to make new ones, and misses probes meanwhile.
    /// </summary>
    public bool IsReconnecting => _changed.IsWithin(s_reconnecting);

    /// <summary>Starts once the store is open, and before this replica connects to another.</summary>
    public void Participate(ISiloLifecycle lifecycle) => lifecycle.Subscribe(
        nameof(ReplicaTrust), ServiceLifecycleStage.RuntimeInitialize + 1, StartAsync, token => SiloJobs.StopAsync(_jobs, token));

    /// <summary>The terms for a new connection. They are read again, because the other end may have seen a change first.</summary>
    public async Task<Terms> CurrentAsync()
    {
        if (_job is not { } job)
            return _terms;
        if (!job.IsRunning && !_read.IsWithin(s_shortestPause))
            job.RunNow();
        using var late = new CancellationTokenSource(s_longestWait, time);
        await job.PausedAsync(late.Token).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _terms;
    }

    public void Dispose()
    {
        _job?.Stop();
        if (!OperatingSystem.IsLinux())
            _terms.Certificate?.Dispose(); // otherwise every start leaves a key in the system's store
    }

    private async Task StartAsync(CancellationToken cancellationToken)
    {
        if (!ports.UsesCertificate)
            return;
        var book = host.Node;
        while (!await TryReadAsync(book, cancellationToken).ConfigureAwait(false))
            await scheduler.DelayAsync(s_longestWait, time, cancellationToken).ConfigureAwait(false);
        var options = new JobOptions("replica-secret")
        {
            First = NextRun.After(s_interval), Backoff = new(2 * s_shortestPause, s_interval), LogFailure = Failed,
        };
        _job = _jobs.Start(options, (_, token) => StepAsync(book, token), jobs.Ended);
    }

    private async ValueTask<NextRun> StepAsync(BookNode book, CancellationToken stopping)
    {
        _read.Mark();
        await ReadAsync(book, stopping).ConfigureAwait(false);
        return _terms.IsOpen && book.Level.Value >= BookLevels.V07 && silos?.AnyWithoutBook() is { } other
            ? NextRun.Blocked(
                $"The silos stay open to anyone, and none can restart, because the one at {other.Endpoint} lacks the book. " +
                SiloPorts.Remedy, s_interval)
            : NextRun.After(s_interval);
    }

    /// <summary>The book uses the same coordinator, and logs its outages.</summary>
    private void Failed(Exception error)
    {
        if (error is not DaybookException { IsTransient: true })
            LogUnread(error.Message);
    }

    private async Task<bool> TryReadAsync(BookNode book, CancellationToken cancellationToken)
    {
        try
        {
            await ReadAsync(book, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (DaybookException e) when (e.IsTransient)
        {
            return false;
        }
    }

    private async Task ReadAsync(BookNode book, CancellationToken cancellationToken)
    {
        var coordinator = await book.CoordinatorAsync(cancellationToken).ConfigureAwait(false);
        if (!ports.IsReplica && await StaysOpenAsync(book, cancellationToken).ConfigureAwait(false))
        {
            _terms = new Terms(null, _ended.Token) { IsOpen = true };
            return;
        }
        var secret = await ReplicaSecret.EstablishAsync(coordinator, book.Book, cancellationToken).ConfigureAwait(false);
        if (_secret.AsSpan().SequenceEqual(secret.Certificate))
        {
            if (secret.IsInherited && !_loaded.IsWithin(Inheritance))
                await ReplicaSecret.ReplaceInheritedAsync(coordinator, cancellationToken).ConfigureAwait(false);
            return;
        }
        await ApplyAsync(secret.Load()).ConfigureAwait(false);
        _loaded.Mark();
        _secret = secret.Certificate!;
        LogSecured(_terms.Certificate!.Thumbprint);
    }

    /// <summary>Finalizing finds no silo without the book, because that holds no lease. It must not be cut off while it runs.</summary>
    private async ValueTask<bool> StaysOpenAsync(BookNode book, CancellationToken cancellationToken) =>
        !await book.Level.IsFinalizedAsync(cancellationToken).ConfigureAwait(false)
        || (_terms.IsOpen && silos?.AnyWithoutBook() is not null);

    /// <summary>Closes the connections that were made on the old terms. Orleans connects again.</summary>
    private async Task ApplyAsync(X509Certificate2 certificate)
    {
        if (_job is not null)
            _changed.Mark();
        var old = _ended;
        _ended = new CancellationTokenSource();
        _terms = new Terms(certificate, _ended.Token);
        await scheduler.CancelAsync(old).ConfigureAwait(false);
    }

    [LoggerMessage(1445, LogLevel.Information,
        "Connections between replicas or silos are authenticated and encrypted with certificate {Thumbprint}")]
    private partial void LogSecured(string thumbprint);

    [LoggerMessage(1446, LogLevel.Error, "The secret of the replicas or silos could not be read: {Reason}")]
    private partial void LogUnread(string reason);
}
