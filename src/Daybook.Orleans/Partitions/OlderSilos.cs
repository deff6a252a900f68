using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Partitions;

/// <summary>
/// Keeps releases before 0.3.0 and later ones out of one cluster, because the former do not version their messages by the book's level.
/// Whichever starts later loses: this silo does not join if its book was refused, and it declares an older silo dead that joins after it.
/// </summary>
internal sealed partial class OlderSilos(
    IBookHost host, BookSilos silos, IClusterMembershipService members, TimeProvider time, ILogger<OlderSilos> log)
    : ILifecycleParticipant<ISiloLifecycle>
{
    /// <summary>A silo starts even if its store is down.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(10);

    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(OlderSilos), ServiceLifecycleStage.RuntimeInitialize, AdmitAsync, _ => Task.CompletedTask);

    public async Task EvictAsync()
    {
        if (!host.Node.IsOpen)
            return; // it has not been admitted, so the older silos may have been first
        foreach (var silo in silos.Older())
        {
            if (await members.TryKill(silo).ConfigureAwait(false))
                LogEvicted(silo);
        }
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
}
