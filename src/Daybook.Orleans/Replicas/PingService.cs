using Microsoft.Extensions.Logging;
using Orleans.Services;

namespace Daybook.Orleans.Replicas;

/// <summary>Shows that a replica is running.</summary>
[Alias("daybook.ping")]
internal interface IPingService : IGrainService
{
    [Alias("ping")]
    [ResponseTimeout("00:00:01")]
    Task PingAsync();
}

/// <inheritdoc cref="IPingService"/>
internal sealed class PingService(GrainId id, global::Orleans.Runtime.Silo silo, ILoggerFactory logging, IClusterMembershipService members)
    : GrainService(id, silo, logging), IPingService
{
    public Task PingAsync() => RequestContext.Remove(Pings.Joined) ? members.Refresh(default, default).AsTask() : Task.CompletedTask;
}

internal static class Pings
{
    /// <summary>The key in the request context of a ping whose sender has just added its row.</summary>
    public const string Joined = "daybook.joined";

    /// <summary>Has a replica read the membership table now. Orleans gossips only the changes that it has made itself.</summary>
    public static async Task AnnounceAsync(this GrainServices<IPingService> silos, SiloAddress silo, CancellationToken stopping)
    {
        RequestContext.Set(Joined, true);
        await silos.RespondsAsync(silo, stopping).ConfigureAwait(false);
    }

    public static async Task<bool> RespondsAsync(this GrainServices<IPingService> silos, SiloAddress silo, CancellationToken stopping)
    {
        var ping = silos.Of(silo).PingAsync();
        await ping.WaitAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stopping.ThrowIfCancellationRequested();
        return ping.IsCompletedSuccessfully;
    }
}
