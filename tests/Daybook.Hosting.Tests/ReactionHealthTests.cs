using System.Net;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Testing.Time;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Daybook.Hosting.Tests;

/// <summary>A reaction that fails shows in <c>progress</c>, and never takes its node out of the load balancer.</summary>
public sealed class ReactionHealthTests
{
    private const int Unavailable = 503;
    private const int Declined = 402;

    [Fact]
    public async Task J9_retrying_reaction_degrades_progress_and_fails_it_when_overdue()
    {
        var time = new ManualTime();
        await using var host = await TestHost.StartAsync(
            book => book.UseMemory().AddReaction<Payments>().ConfigureProjections(o => o with { OverdueAfter = TimeSpan.FromTicks(1) }),
            time);
        await host.ReadyAsync();

        await host.PutAsync("a", Unavailable);
        await ExpectAsync(host, HealthStatus.Degraded, "is retrying");

        time.Advance(TimeSpan.FromMilliseconds(1));
        await ExpectAsync(host, HealthStatus.Unhealthy, "status 503");
    }

    [Fact]
    public async Task J9_parked_reaction_fails_progress_and_a_skipped_event_degrades_it()
    {
        await using var host = await TestHost.StartAsync(book => book.UseMemory().AddReaction<Payments>());
        await host.ReadyAsync();

        var put = await host.PutAsync("a", Declined);
        await ExpectAsync(host, HealthStatus.Unhealthy, "status 402");

        host.Projections.Skip("reaction:payments", put.Position);
        await ExpectAsync(host, HealthStatus.Degraded, "is missing 1 skipped event");
    }

    [Fact]
    public async Task J9_dead_letter_degrades_progress()
    {
        await using var host = await TestHost.StartAsync(book => book.UseMemory().AddReaction<PaymentsWithDeadLetters>());
        await host.ReadyAsync();

        await host.PutAsync("a", Declined);

        await ExpectAsync(host, HealthStatus.Degraded, "has 1 dead letters");
    }

    private static async Task ExpectAsync(TestHost host, HealthStatus progress, string reason)
    {
        await Wait.UntilAsync(
            async () => await host.HealthAsync("progress") is var health && health.Status == progress
                && health.Data.Values.Any(value => $"{value}".Contains(reason, StringComparison.Ordinal)),
            $"progress was {progress}: {reason}");
        Assert.Equal(HealthStatus.Healthy, (await host.HealthAsync("ready")).Status);
        await host.PutAsync("b", 1);
    }

    /// <summary>Its service answers with the amount as the HTTP status.</summary>
    [Reaction("payments")]
    private sealed class Payments : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is PutIn { Amount: >= 400 };

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            var status = ((PutIn)context.Event).Amount;
            throw new HttpRequestException($"status {status}", null, (HttpStatusCode)status);
        }
    }

    [Reaction("payments")]
    private sealed class PaymentsWithDeadLetters : IReaction
    {
        private readonly Payments _payments = new();

        public RetryPolicy Retry => new() { Then = GiveUp.DeadLetter };

        public bool Concerns(ProjectedEvent projected) => _payments.Concerns(projected);

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            _payments.ReactAsync(context, cancellationToken);
    }
}
