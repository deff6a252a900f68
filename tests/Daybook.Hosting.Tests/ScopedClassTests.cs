using System.Collections.Concurrent;
using Daybook.Projections;
using Daybook.Reactions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Hosting.Tests;

/// <summary>Behaviours, preparations and reactions that need scoped services.</summary>
public sealed class ScopedClassTests
{
    [Fact]
    public async Task Scoped_classes_get_one_scope_for_each_command_and_event()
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
        Assert.Equal(2, uses.Where(use => use.By != nameof(Report)).Select(use => use.Unit).Distinct().Count());
        await Wait.UntilAsync(() => uses.All(use => use.Unit.IsDisposed), "all scopes had ended");
        await host.StopAsync();
    }

    [Theory, InlineData("Development"), InlineData("Production")]
    public async Task Singletons_that_need_a_scoped_service_keep_the_host_from_starting(string environment)
    {
        using var host = Builder(book => book.AddBehavior<Audit>().AddBehavior<Lookup>().AddPreparation<Weigh>(), environment).Build();
        var refused = await Assert.ThrowsAsync<DaybookException>(() => host.StartAsync());
        Assert.All([nameof(Audit), nameof(Lookup), nameof(Weigh)],
            name => Assert.Contains($"{name} cannot be created: it is a singleton", refused.Message, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Singleton_reaction_that_needs_a_scoped_service_keeps_the_host_from_starting()
    {
        using var host = Builder(book => book.AddPreparation<Weigh>(ServiceLifetime.Scoped).AddReaction<Report>(), "Production").Build();
        var refused = await Assert.ThrowsAsync<DaybookException>(() => host.StartAsync());
        Assert.Contains("Report cannot be created: it is a singleton", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Singleton_that_gets_a_scoped_value_through_a_factory_keeps_the_host_from_starting()
    {
        var builder = Builder(book => book.AddPreparation<Weigh>(ServiceLifetime.Scoped).AddBehavior<Gate>(), "Production");
        builder.Services.AddTransient(services => new Flag(services.GetRequiredService<Unit>().IsDisposed));
        using var host = builder.Build();
        var refused = await Assert.ThrowsAsync<DaybookException>(() => host.StartAsync());
        Assert.Contains("Gate cannot be created: it is a singleton", refused.Message, StringComparison.Ordinal);
        Assert.Contains($"'{typeof(Unit)}'", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Singleton_may_get_a_value_of_another_singleton_through_a_factory()
    {
        var builder = Builder(book => book.AddPreparation<Weigh>(ServiceLifetime.Scoped).AddBehavior<Gate>(), "Production");
        builder.Services.AddTransient(services => new Flag(services.GetServices<Uses>().Any()));
        using var host = builder.Build();
        await host.StartAsync();
        var book = host.Services.GetRequiredService<IDaybook>();
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Fill("a"), new CommandId(Guid.NewGuid())));
        await host.StopAsync();
    }

    private static HostApplicationBuilder Builder(Action<DaybookBuilder> add, string environment = "Development")
    {
        var builder = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { EnvironmentName = environment });
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton<Uses>().AddScoped<Unit>().AddTransient<Repository>();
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

    private sealed record Repository(Unit Unit);

    private sealed record Flag(bool IsSet);

    [Authorizes(false)]
    private sealed class Gate(Flag flag) : ICommandBehavior
    {
        public ValueTask<Outcome> HandleAsync(object command, CommandId id, CommandOptions options, NextBehavior next,
            CancellationToken cancellationToken) => flag.IsSet ? next(options) : default;
    }

    [Authorizes(false)]
    private sealed class Lookup(Repository repository) : ICommandBehavior
    {
        public ValueTask<Outcome> HandleAsync(object command, CommandId id, CommandOptions options, NextBehavior next,
            CancellationToken cancellationToken) => repository.Unit.IsDisposed ? default : next(options);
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
