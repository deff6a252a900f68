using Daybook.Embedded;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Testing.Scenarios;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Hosting.Tests;

/// <summary>A scenario takes the registration and the container of a host, and uses none of its stores.</summary>
public sealed class ScenarioOfHostTests
{
    [Fact]
    public async Task Reaction_gets_the_services_of_the_host_and_the_read_models_and_clock_of_the_scenario()
    {
        using var folder = new TemporaryFolder();
        void Register(DaybookBuilder book) => book.UseEmbedded(folder["data"]).AddHandlers(typeof(JarHandlers)).AddTimers()
            .AddProjection<Jars, JarRow>().AddReaction<Auditing>(ServiceLifetime.Scoped);
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings { EnvironmentName = "Development" });
        builder.AddDaybook(Register);
        builder.Services.AddKeyedSingleton<List<string>>("audit", []).AddScoped<AuditLog>();
        using var host = builder.Build();

        await ProcessScenario.For(Register, host.Services).After(TimeSpan.FromDays(1)).When(new Put("a", 3)).ThenSentNothing();

        Assert.Equal(["jar/a has 3 on day 2"], host.Services.GetRequiredKeyedService<List<string>>("audit"));
        Assert.False(Directory.Exists(folder["data"]));
    }

    private sealed class AuditLog([FromKeyedServices("audit")] List<string> lines)
    {
        public void Add(string line) => lines.Add(line);
    }

    [Reaction("auditing")]
    private sealed class Auditing(
        AuditLog log, IProjections projections, IReadModel<JarRow> jars, TimeProvider time, ILogger<Auditing> logger) : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is PutIn;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            Assert.NotNull(logger);
            await projections.WaitForAsync("jars", context.Recorded.Position, cancellationToken);
            var jar = await jars.GetAsync(context.Recorded.Stream.Value, cancellationToken);
            log.Add($"{jar!.Jar} has {jar.Amount} on day {time.GetUtcNow().Day}");
        }
    }
}
