using System.Collections.Concurrent;
using Daybook.Projections;
using Daybook.Reactions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Hosting.Tests;

/// <summary>Behaviours, preparations and reactions that need scoped services, in a host that checks scopes.</summary>
public sealed class ScopedClassTests
{
    [Fact]
    public async Task Scoped_classes_get_a_new_scope_for_each_command_and_event()
    {
        var builder = Builder(book => book
            .AddBehavior<Audit>(ServiceLifetime.Scoped).AddPreparation<Weigh>(ServiceLifetime.Scoped)
            .AddReaction<Report>(ServiceLifetime.Scoped));
        using var host = builder.Build();
        await host.StartAsync();
        var uses = host.Services.GetRequiredService<Uses>();
        uses.Clear(); // each was made once to find out whether it can be
        var book = host.Services.GetRequiredService<IDaybook>();
        for (var i = 1; i <= 2; i++)
        {
            var accepted = Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Fill("a"), new CommandId(Guid.NewGuid())));
            await host.Services.GetRequiredService<IProjections>().WaitForAsync("reaction:report", accepted.Position);
        }
        foreach (var name in new[] { nameof(Audit), nameof(Weigh), nameof(Report) })
            Assert.Equal(2, uses.Where(use => use.By == name).Select(use => use.Unit).Distinct().Count());
        await Wait.UntilAsync(() => uses.All(use => use.Unit.IsDisposed), "all scopes had ended");
        await host.StopAsync();
    }

    [Fact]
    public async Task Singleton_that_needs_a_scoped_service_keeps_the_host_from_starting()
    {
        using var host = Builder(book => book.AddBehavior<Audit>().AddPreparation<Weigh>(ServiceLifetime.Scoped)).Build();
        var refused = await Assert.ThrowsAsync<DaybookException>(() => host.StartAsync());
        Assert.Contains("Audit cannot be created", refused.Message, StringComparison.Ordinal);
    }

    private static HostApplicationBuilder Builder(Action<DaybookBuilder> add)
    {
        var builder = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { EnvironmentName = Environments.Development });
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton<Uses>().AddScoped<Unit>();
        builder.AddDaybook(book => add(book.UseMemory().AddHandlers(typeof(FillHandlers))));
        return builder;
    }

    private sealed record Fill(string Jar);

    private sealed record Weight(int Grams);

    private static class FillHandlers
    {
        public static Decision Handle(Fill command, Jar? jar, [Prepared] Weight weight) => Decision.Emit(new PutIn(weight.Grams));
    }

    private sealed class Uses : ConcurrentBag<(string By, Unit Unit)>;

    private sealed class Unit : IDisposable
    {
        public volatile bool IsDisposed;

        public void Dispose() => IsDisposed = true;
    }

    [Authorizes(false)]
    private sealed class Audit(Uses uses, Unit unit) : ICommandBehavior
    {
        public ValueTask<Outcome> HandleAsync(object command, CommandId id, CommandOptions options, NextBehavior next,
            CancellationToken cancellationToken)
        {
            uses.Add((nameof(Audit), unit));
            return next(options);
        }
    }

    private sealed class Weigh(Uses uses, Unit unit) : IPrepare<Fill, Weight>
    {
        public ValueTask<Weight> PrepareAsync(Fill command, CommandId id, CommandOptions options, CancellationToken cancellationToken)
        {
            uses.Add((nameof(Weigh), unit));
            return new(new Weight(3));
        }
    }

    [Reaction("report")]
    private sealed class Report(Uses uses, Unit unit) : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is PutIn;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            uses.Add((nameof(Report), unit));
            return default;
        }
    }
}
