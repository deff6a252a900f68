using Daybook.Diagnostics;
using Daybook.Orleans.Supervision;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Partitions;

/// <summary>
/// Keeps releases before 0.3.0 and later ones out of one cluster, because the former do not version their messages by the book's level.
/// Whichever joins later loses. Normally this silo's book is refused, and it does not join at all.
/// </summary>
internal sealed partial class OlderSilos(
    IBookHost host, BookSilos silos, IClusterMembershipService members, IHostApplicationLifetime application,
    [ClusterClock] TimeProvider time, ILogger<OlderSilos> log)
    : ILifecycleParticipant<ISiloLifecycle>
{
    /// <summary>A silo starts even if its store is down.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(10);

    private readonly ILogger _log = SafeLogger.Of(log);

    /// <summary>The members when this silo first looked, just after it had joined.</summary>
    private HashSet<SiloAddress>? _earlier;

    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(OlderSilos), ServiceLifecycleStage.RuntimeInitialize, AdmitAsync, _ => Task.CompletedTask);

    /// <summary>Declares older silos dead that have joined after this one, or stops this host if one was there first.</summary>
    /// <returns>Whether this silo may take partitions.</returns>
    public async Task<bool> SettleAsync()
    {
        _earlier ??= [.. members.CurrentSnapshot.Members.Keys];
        var older = silos.Older().ToList();
        if (older.Find(_earlier.Contains) is { } first)
        {
            LogLeaving(first);
            application.StopApplication();
            return false;
        }
        foreach (var silo in older)
        {
            if (await members.TryKill(silo).ConfigureAwait(false))
                LogEvicted(silo);
        }
        return true;
    }

    private async Task AdmitAsync(CancellationToken cancellationToken)
    {
        try
        {
            await host.Node.TriedAsync(cancellationToken).WaitAsync(s_patience, time, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // The book logs why it waits.
        }
    }

    [LoggerMessage(3014, LogLevel.Error,
        "Silo {Silo} was declared dead, because it runs a release of Daybook before 0.3.0. To roll back, stop all newer silos first")]
    private partial void LogEvicted(SiloAddress silo);

    [LoggerMessage(3015, LogLevel.Error,
        "This host is stopping, because silo {Silo} runs a release of Daybook before 0.3.0. Stop all older silos, and then start it again")]
    private partial void LogLeaving(SiloAddress silo);
}
