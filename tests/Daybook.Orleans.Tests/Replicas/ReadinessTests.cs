using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Replicas;

/// <summary>A load balancer gets no replica that cannot forward commands.</summary>
public sealed class ReadinessTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Replica_is_ready_only_between_joining_and_leaving(bool spreads)
    {
        await using var replicas = new MemoryReplicas();
        var outside = new List<HealthReportEntry>();
        var replica = await replicas.AddAsync(spreads, services => services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(
            provider => new Probe(provider, outside)));
        await Wait.UntilAsync(() => MemoryReplicas.IsHealthyAsync(replica), "the replica is ready");

        await replicas.RemoveAsync(replica);

        Assert.Equal([HealthStatus.Unhealthy, HealthStatus.Unhealthy], outside.Select(check => check.Status));
        Assert.Contains("has not joined its cluster", outside[0].Description, StringComparison.Ordinal);
    }

    /// <summary>Checks readiness while the book is open and the silo is no active member: before it joins, and after it has left.</summary>
    private sealed class Probe(IServiceProvider services, List<HealthReportEntry> results) : ILifecycleParticipant<ISiloLifecycle>
    {
        public void Participate(ISiloLifecycle lifecycle) =>
            lifecycle.Subscribe(nameof(Probe), ServiceLifecycleStage.ApplicationServices, CheckAsync, CheckAsync);

        private async Task CheckAsync(CancellationToken cancellationToken)
        {
            var report = await services.GetRequiredService<HealthCheckService>()
                .CheckHealthAsync(check => check.Tags.Contains("ready"), cancellationToken);
            results.Add(report.Entries["daybook"]);
        }
    }
}
