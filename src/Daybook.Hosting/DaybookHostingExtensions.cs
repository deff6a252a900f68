using Daybook.Diagnostics;
using Daybook.Projections;
using Daybook.Terminals;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Hosting;

/// <summary>Extension methods that add a book to the .NET generic host.</summary>
public static class DaybookHostingExtensions
{
    /// <summary>
    /// Adds a book (Daybook's event store) that starts and stops with the host, and registers its services for dependency injection.
    /// </summary>
    /// <remarks>
    /// <para>The services are <see cref="IDaybook"/>, <see cref="IEventStore"/>, <see cref="IBookStatus"/>, <see cref="IProjections"/>,
    /// <see cref="IPersonalData"/> and the read model of every added projection.</para>
    /// <para>The host starts whether or not the book can be owned here: while another process owns it, its folder is in use or a server is
    /// down, this process stands by and takes over by itself (<see cref="DaybookOptions.StandBy"/>). Health checks show that:
    /// <c>daybook-live</c>, tagged <c>live</c>, is green for a standby too; <c>daybook</c>, tagged <c>ready</c>, is green while this node
    /// can serve commands, and otherwise names the reason and, where it is known, the owner. A third, <c>daybook-progress</c>, tagged
    /// <c>progress</c>, is for alerts: it is red while work is stuck, such as commands that wait while none completes, or a projection or
    /// reaction that is parked, keeps failing or falls ever further behind.</para>
    /// </remarks>
    /// <param name="builder">The host's builder.</param>
    /// <param name="configure">Configures the book's stores, handlers and projections.</param>
    /// <exception cref="DaybookException">A registration is wrong, or the host has such a book already
    /// (<see cref="ErrorCode.InvalidArgument"/>); the message names it. What needs opening is checked when the host starts.</exception>
    /// <example>
    /// <code>
    /// var host = Host.CreateApplicationBuilder(args);
    /// host.AddDaybook(book =&gt; book.UseEmbedded("data").AddHandlersFrom&lt;Transfer&gt;());
    /// </code>
    /// </example>
    public static IHostApplicationBuilder AddDaybook(this IHostApplicationBuilder builder, Action<DaybookBuilder> configure) =>
        Add(builder, null, configure);

    /// <summary>
    /// Adds a book (Daybook's event store) with keyed services, so that a host can have several books. Inject it as
    /// <c>[FromKeyedServices("stock")] IDaybook stock</c>.
    /// </summary>
    /// <remarks>
    /// Every service of <see cref="AddDaybook(IHostApplicationBuilder, Action{DaybookBuilder})"/> is registered with the key. The health
    /// checks are called <c>daybook-stock</c> and <c>daybook-stock-live</c>. No transaction spans two books.
    /// </remarks>
    /// <param name="builder">The host's builder.</param>
    /// <param name="key">Names the book in this host.</param>
    /// <param name="configure">Configures the book. Its storage must be separate from that of other books.</param>
    /// <inheritdoc cref="AddDaybook(IHostApplicationBuilder, Action{DaybookBuilder})" path="/*[self::remarks or self::exception]"/>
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
        if (services.Any(service => service.ServiceType == typeof(ProgressWatch) && Equals(service.ServiceKey, key)))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"{nameof(AddDaybook)} was called twice {(key is null ? "without a key" : $"with the key '{key}'")}. Put all handlers " +
                $"and projections of a book into one call, or give a second book its own key: builder.{nameof(AddDaybook)}(\"stock\", …).");
        var book = new DaybookBuilder();
        configure(book);
        book.Configure(options => SettingCheck.AddTo(services, options));
        if (BuildTool.IsRunning)
            book.Setup.Disconnect();
        HostedBook.AddTo(services, provider => provider.GetRequiredKeyedService<BookHost>(key));
        book.Setup.RegisterBook(services, key, LoggerOf);
        AddHealthChecks(services, key);
        return builder;
    }

    private static ILogger LoggerOf(IServiceProvider services) =>
        TerminalText.Escaping(services.GetRequiredService<ILoggerFactory>().CreateSafeLogger<HostedBook>());

    private static void AddHealthChecks(IServiceCollection services, string? key)
    {
        var name = key is null ? "daybook" : $"daybook-{key}";
        services.AddKeyedSingleton(key, (provider, _) => new ProgressWatch(Time(provider), LoggerOf(provider)));
        services.AddSingleton<IHostedService>(provider =>
            new ProgressLog(
                Host(provider), Time(provider), provider.GetRequiredService<ILoggerFactory>().CreateSafeLogger<ProgressLog>()));
        services.AddHealthChecks()
            .Add(new HealthCheckRegistration(name, provider => new DaybookHealthCheck(Host(provider)), null, ["ready"]))
            .Add(new HealthCheckRegistration($"{name}-live", provider => new DaybookLiveCheck(Host(provider)), null, ["live"]))
            .Add(new HealthCheckRegistration($"{name}-progress", Progress, null, ["progress"]));

        IBookHost Host(IServiceProvider provider) => provider.GetRequiredKeyedService<IBookHost>(key);

        IHealthCheck Progress(IServiceProvider provider) => new DaybookProgressCheck(
            Host(provider), provider.GetRequiredKeyedService<ProgressWatch>(key));

        static TimeProvider Time(IServiceProvider provider) => provider.GetRequiredService<TimeProvider>();
    }
}
