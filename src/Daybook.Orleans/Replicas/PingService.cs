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
internal sealed class PingService(GrainId id, global::Orleans.Runtime.Silo silo, ILoggerFactory logging)
    : GrainService(id, silo, logging), IPingService
{
    public Task PingAsync() => Task.CompletedTask;
}
