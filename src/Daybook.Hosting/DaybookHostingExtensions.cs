using Daybook.Projections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Hosting;

/// <summary>Puts a book into the .NET generic host.</summary>
public static class DaybookHostingExtensions
{
    /// <summary>
    /// Adds a book that is started with the host and closed with it. Injects <see cref="IDaybook"/>, <see cref="IEventStore"/>,
    /// <see cref="IBookStatus"/>, <see cref="IProjections"/>, <see cref="IPersonalData"/> and the read model of every projection added.
    /// </summary>
    /// <remarks>
    /// The host starts whether or not the book can be owned here: while another process owns it, its folder is in use or a server is down,
    /// this process stands by and takes over by itself (<see cref="DaybookOptions.StandBy"/>). Health checks show that:
    /// <c>daybook-live</c>, tagged <c>live</c>, is green for a standby too; <c>daybook</c>, tagged <c>ready</c>, is green only when every
    /// partition is owned here and makes progress, and otherwise names the reason and, where it is known, the owner. A third,
    /// <c>daybook-progress</c>, tagged <c>progress</c>, is for alerts: it is red while work is stuck, such as commands that wait while none
    /// completes, or a projection that is parked or falls ever further behind.
    /// </remarks>
    /// <param name="builder">The host's builder.</param>
    /// <param name="configure">Chooses the parts of the book.</param>
    /// <exception cref="DaybookException">A registration is wrong, or the host has such a book already
    /// (<see cref="ErrorCode.InvalidArgument"/>); the message names it. What needs opening is checked when the host starts.</exception>
    public static IHostApplicationBuilder AddDaybook(this IHostApplicationBuilder builder, Action<DaybookBuilder> configure) =>
        Add(builder, null, configure);

    /// <summary>
    /// Adds one of several books. Everything that <see cref="AddDaybook(IHostApplicationBuilder, Action{DaybookBuilder})"/> injects is
    /// injected with the key: <c>[FromKeyedServices("stock")] IDaybook stock</c>. The health checks are called <c>daybook-stock</c> and
    /// <c>daybook-stock-live</c>. No transaction spans two books.
    /// </summary>
    /// <param name="builder">The host's builder.</param>
    /// <param name="key">Names the book in this host.</param>
    /// <param name="configure">Chooses the parts of the book, each in a place of its own.</param>
    /// <inheritdoc cref="AddDaybook(IHostApplicationBuilder, Action{DaybookBuilder})"/>
    public static IHostApplicationBuilder AddDaybook(this IHostApplicationBuilder builder, string key, Action<DaybookBuilder> configure)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        return Add(builder, key, configure);
    }

    private static IHostApplicationBuilder Add(IHostApplicationBuilder builder, string? key, Action<DaybookBuilder> configure)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(configure);
        var services = builder.Services;
        if (services.Any(service => service.ServiceType == typeof(HostedBook) && Equals(service.ServiceKey, key)))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"{nameof(AddDaybook)} was called twice {(key is null ? "without a key" : $"with the key '{key}'")}. Put all handlers " +
                $"and projections of a book into one call, or give a second book a key of its own: " +
                $"builder.{nameof(AddDaybook)}(\"stock\", …).");
        var book = new DaybookBuilder();
        configure(book);
        if (key is not null)
            book.Seams = Observed(book.Seams, key);
        services.TryAddSingleton(TimeProvider.System);
        services.AddKeyedSingleton(key, (provider, _) =>
            new HostedBook(book, provider, provider.GetRequiredService<TimeProvider>(), provider.GetRequiredService<ILoggerFactory>()));
        services.AddSingleton<IHostedService>(provider => provider.GetRequiredKeyedService<HostedBook>(key));
        book.AddToHost(services, key);
        services.AddKeyedSingleton(key, (_, _) => book.BuildModel());
        services.AddKeyedSingleton(key, (_, _) => book.Setup.BuildCatalog());
        services.AddKeyedSingleton<IDaybook>(key, (provider, _) => provider.GetRequiredKeyedService<HostedBook>(key));
        services.AddKeyedSingleton<IReadModelSource>(key, (provider, _) => provider.GetRequiredKeyedService<HostedBook>(key));
        services.AddKeyedSingleton<IBookHost>(key, (provider, _) => provider.GetRequiredKeyedService<HostedBook>(key));
        services.AddKeyedSingleton<IBookStatus>(key, (provider, _) => provider.GetRequiredKeyedService<HostedBook>(key));
        services.AddKeyedSingleton<IEventStore>(key, (provider, _) => provider.GetRequiredKeyedService<HostedBook>(key).Streams);
        services.AddKeyedSingleton<IProjections>(key,
            (provider, _) => new HostedProjections(provider.GetRequiredKeyedService<HostedBook>(key)));
        services.AddKeyedSingleton<IPersonalData>(key,
            (provider, _) => new HostedPersonalData(provider.GetRequiredKeyedService<HostedBook>(key)));
        book.AddReadModels(services, key);
        AddHealthChecks(services, key);
        return builder;
    }

    private static Func<IServiceProvider?, BookSeams> Observed(Func<IServiceProvider?, BookSeams> seams, string key) =>
        services => seams(services) with { ObservedAs = key };

    private static void AddHealthChecks(IServiceCollection services, string? key)
    {
        var name = key is null ? "daybook" : $"daybook-{key}";
        services.AddKeyedSingleton(key, (provider, _) => new ProgressWatch(provider.GetRequiredService<TimeProvider>()));
        services.AddSingleton<IHostedService>(provider => new ProgressLog(provider.GetRequiredKeyedService<HostedBook>(key),
            provider.GetRequiredService<TimeProvider>(), provider.GetRequiredService<ILoggerFactory>().CreateLogger<ProgressLog>()));
        services.AddHealthChecks()
            .Add(new HealthCheckRegistration(name, provider => new DaybookHealthCheck(provider.GetRequiredKeyedService<HostedBook>(key)),
                null, ["ready"]))
            .Add(new HealthCheckRegistration($"{name}-live",
                provider => new DaybookLiveCheck(provider.GetRequiredKeyedService<HostedBook>(key)), null, ["live"]))
            .Add(new HealthCheckRegistration($"{name}-progress", provider => new DaybookProgressCheck(
                provider.GetRequiredKeyedService<HostedBook>(key), provider.GetRequiredKeyedService<ProgressWatch>(key)), null,
                ["progress"]));
    }
}
