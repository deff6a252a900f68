using Daybook.Orleans.Forwarding;
using Daybook.Orleans.Relay;
using Daybook.Orleans.Replicas;
using Daybook.Orleans.Routing;
using Daybook.Orleans.Security;
using Daybook.Orleans.Supervision;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Daybook.Orleans;

/// <summary>Extension methods that let several running instances of an application share one book.</summary>
public static class ReplicaExtensions
{
    /// <summary>Gossip brings changes at once, so reading the table is only a fallback.</summary>
    private static readonly TimeSpan s_tableRefresh = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Lets every replica of the application accept every command. One replica owns the book and the others forward to it; when it stops or
    /// fails, another one takes over. The replicas find each other through the book's store, such as that of <c>UsePostgres</c>.
    /// </summary>
    /// <remarks>The host becomes an Orleans silo, without a call to <c>UseOrleans</c>. It finishes starting once the store is open,
    /// or waits for an operator. Replicas authenticate each other with a certificate that is kept in the book.</remarks>
    /// <example>
    /// <code>
    /// host.AddDaybook(book =&gt; book.UsePostgres(connectionString).OnReplicas());
    /// </code>
    /// </example>
    public static DaybookBuilder OnReplicas(this DaybookBuilder book) => book.OnReplicas(static _ => { });

    /// <inheritdoc cref="OnReplicas(DaybookBuilder)"/>
    /// <param name="book">The book.</param>
    /// <param name="configure">Sets the options.</param>
    public static DaybookBuilder OnReplicas(this DaybookBuilder book, Action<ReplicaOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(book);
        ArgumentNullException.ThrowIfNull(configure);
        var options = new ReplicaOptions();
        configure(options);
        book.Setup.AddServices((services, key) =>
        {
            if (key is not null || services.Any(service => service.ServiceType == typeof(ReplicaOptions)))
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"{nameof(OnReplicas)} can be called only once per host, and only for the book that is added without a key.");
            SiloExtensions.StartBookFirst(services);
            AddSilo(services, options);
            AddMembership(services, book);
            SiloExtensions.Secure(services, book, isReplica: true);
        });
        if (options.SpreadPartitions)
            SiloExtensions.Spread(book);
        else
            ForwardToOwner(book);
        return book;
    }

    /// <summary>The defaults come first in the container, so that the application's own Orleans options override them.</summary>
    private static void AddSilo(IServiceCollection services, ReplicaOptions options)
    {
        services.AddSingleton(options);
        SiloJobs.AddToBook(services);
        DeferredSilo.AddTo(services);
        services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<EndpointOptions>>(provider =>
            new ConfigureOptions<EndpointOptions>(new ReplicaEndpoint(options, provider.GetRequiredService<IConfiguration>()).Configure)));
        services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<ClusterMembershipOptions>>(
            new ConfigureOptions<ClusterMembershipOptions>(members => members.TableRefreshTimeout = s_tableRefresh)));
    }

    private static void AddMembership(IServiceCollection services, DaybookBuilder book)
    {
        services.AddSingleton(provider => new MemberStore(
            token => provider.GetRequiredService<IBookHost>().Node.CoordinatorAsync(token), book.Scheduler,
            ClusterClockAttribute.In(provider)));
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<ReplicaCluster>(provider, book.Scheduler));
        services.AddSingleton<IMembershipTable>(NewTable);
        services.AddGrainService<PingService>();
        services.AddSingleton<GrainServices<IPingService>>();
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<ReplicaConnections>(provider, book.Scheduler));
        services.AddSingleton<ReplicaProbe>();
        AddParticipant<ReplicaJoin>(services, book);
        AddParticipant<ReplicaPresence>(services, book);
        AddParticipant<ReplicaWatch>(services, book);
        services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, ReplicaDeparture>();
    }

    /// <summary>Running replicas that lose their connection all stay, if they can forward through the database or have a new certificate.
    /// Otherwise the one that owns the book stays.</summary>
    private static CoordinatorMembershipTable NewTable(IServiceProvider services)
    {
        var (cluster, options) = (services.GetRequiredService<ReplicaCluster>(), services.GetRequiredService<ReplicaOptions>());
        return new CoordinatorMembershipTable(() => cluster.Members, options)
        {
            MayEvictRunning = silo => silo.Equals(services.GetRequiredService<ILocalSiloDetails>().SiloAddress)
                || (!services.GetRequiredService<ReplicaTrust>().IsReconnecting && (options.SpreadPartitions || OwnsAndNeedsConnections())),
        };

        bool OwnsAndNeedsConnections() => services.GetRequiredService<IBookHost>().Node.OwnsBook
            && services.GetRequiredService<ReplicaJoin>().NeedsOneCluster is not null;
    }

    private static void ForwardToOwner(DaybookBuilder book)
    {
        book.Setup.JoinCluster(SiloExtensions.ServiceOf<ClusterNetwork>);
        book.Setup.AddServices((services, _) =>
        {
            services.AddSingleton(provider => ActivatorUtilities.CreateInstance<DatabaseRelay>(provider, book.Scheduler));
            services.AddSingleton(provider =>
                ActivatorUtilities.CreateInstance<ReplicaNetwork>(provider, book.Setup.Options.RequestTimeout, book.Scheduler));
            SiloExtensions.AddNetwork(services, provider => provider.GetRequiredService<ReplicaNetwork>());
            services.AddSingleton<IPostConfigureOptions<SiloConnectionOptions>>(
                provider => provider.GetRequiredService<ReplicaConnections>());
            AddParticipant<LateJoin>(services, book);
            services.AddSingleton<ReplicaHealth>();
            services.AddHealthChecks().Add(new HealthCheckRegistration(
                "daybook.replicas", provider => provider.GetRequiredService<ReplicaHealth>(), null, ["progress"]));
            services.AddGrainService<RouteService>();
            services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, OwnerCandidacy>();
        });
    }

    private static void AddParticipant<T>(IServiceCollection services, DaybookBuilder book)
        where T : class, ILifecycleParticipant<ISiloLifecycle> => services
        .AddSingleton(provider => ActivatorUtilities.CreateInstance<T>(provider, book.Scheduler))
        .AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(provider => provider.GetRequiredService<T>());
}
