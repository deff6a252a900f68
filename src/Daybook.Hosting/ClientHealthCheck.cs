using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Daybook.Hosting;

/// <summary>A health check of a client of silos. One partition without an owner affects all clients alike, so it only fails
/// <c>progress</c>. A silo that only this client cannot reach fails <c>ready</c>.</summary>
internal sealed class ClientHealthCheck(Func<CancellationToken, Task<HealthCheckResult>> check) : IHealthCheck
{
    /// <summary>The dot keeps the names apart from those of any book in the same host.</summary>
    private const string Name = "daybook.client";

    public static void AddTo(IServiceCollection services, Func<IServiceProvider, BookHost> client)
    {
        Add(Name, "ready", (host, _) => Verdict(ProgressWatch.StateOfClient(host).NotReady, "The silos serve this client's book."));
        Add($"{Name}-live", "live", (host, _) => Verdict(ProgressWatch.StateOfClient(host).Restart, "This client needs no restart."));
        Add($"{Name}-progress", "progress", ProgressAsync);

        void Add(string name, string tag, Func<BookHost, CancellationToken, Task<HealthCheckResult>> run) => services.AddHealthChecks()
            .Add(new HealthCheckRegistration(name, provider => new ClientHealthCheck(token => run(client(provider), token)), null, [tag]));
    }

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        check(cancellationToken);

    private static Task<HealthCheckResult> Verdict(string? problem, string otherwise) =>
        Task.FromResult(problem is null ? HealthCheckResult.Healthy(otherwise) : HealthCheckResult.Unhealthy(problem));

    private static async Task<HealthCheckResult> ProgressAsync(BookHost client, CancellationToken cancellationToken)
    {
        if (ProgressWatch.StateOfClient(client).NotReady is { } problem)
            return HealthCheckResult.Unhealthy(problem);
        var stuck = await ProgressWatch.LookAtClientAsync(client, cancellationToken).ConfigureAwait(false);
        return stuck.Count == 0
            ? HealthCheckResult.Healthy("All is well.")
            : HealthCheckResult.Unhealthy(ProgressWatch.Summary(stuck.Count), data: stuck);
    }
}
