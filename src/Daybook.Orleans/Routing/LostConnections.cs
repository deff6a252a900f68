using Daybook.Orleans.Supervision;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Daybook.Orleans.Routing;

/// <summary>Reports the end of each connection between silos that had worked: the first sign of a killed process.</summary>
internal sealed class LostConnections([ClusterClock] TimeProvider time) : IPostConfigureOptions<SiloConnectionOptions>
{
    /// <summary>Failed handshakes and the port checks of an orchestrator end sooner.</summary>
    private static readonly TimeSpan s_worked = TimeSpan.FromSeconds(1);

    public event Action? Ended;

    public void PostConfigure(string? name, SiloConnectionOptions options)
    {
        options.ConfigureSiloInboundConnection(builder => builder.Use(next => connection => WatchAsync(connection, next)));
        options.ConfigureSiloOutboundConnection(builder => builder.Use(next => connection => WatchAsync(connection, next)));
    }

    private async Task WatchAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var began = time.GetTimestamp();
        try
        {
            await next(connection).ConfigureAwait(false);
        }
        finally
        {
            if (time.GetElapsedTime(began) > s_worked)
                Ended?.Invoke();
        }
    }
}
