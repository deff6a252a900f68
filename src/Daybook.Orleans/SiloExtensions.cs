using Daybook.Hosting;
using Daybook.Orleans.Caching;
using Daybook.Orleans.Grains;
using Daybook.Orleans.Partitions;
using Daybook.Orleans.Replicas;
using Daybook.Orleans.Routing;
using Daybook.Orleans.Security;
using Daybook.Orleans.Supervision;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Metadata;

namespace Daybook.Orleans;

/// <summary>Extension methods that run a book on a cluster of Orleans silos.</summary>
public static class SiloExtensions
{
    /// <summary>
    /// Runs the book on the host's Orleans cluster (<c>UseOrleans</c>), with its partitions distributed across the silos. Any silo accepts
    /// any command and forwards it to the partition's owner.
    /// </summary>
    /// <remarks>
    /// <para>The book needs a shared store, such as <c>UseBookKeeper</c>. All silos that call this method must register the same handlers;
    /// other silos get no partitions.</para>
    /// <para>Partitions move when silos join or leave. Commands sent during a move are retried with the same id, up to
    /// <see cref="DaybookOptions.RequestTimeout"/>.</para>
    /// <para>Silos authenticate each other with a certificate that is kept in the book, unless the application has its own mutual TLS. A
    /// gateway that other machines can reach needs such TLS, or <see cref="TrustNetwork"/>.</para>
    /// </remarks>
    /// <example>
    /// <code>
    /// host.UseOrleans(silo =&gt; silo.UseDaybookClustering("zk1:2181,zk2:2181,zk3:2181"));
    /// host.AddDaybook(book =&gt; book.UseBookKeeper("zk1:2181,zk2:2181,zk3:2181").OnSilos());
    /// </code>
    /// </example>
    public static DaybookBuilder OnSilos(this DaybookBuilder book)
    {
        ArgumentNullException.ThrowIfNull(book);
        book.Setup.AddServices((services, key) =>
        {
            if (key is not null)
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"The book '{key}' cannot be spread over silos: a cluster has one book. Add it without a key, or keep it on one " +
                    "machine.");
            StartBookFirst(services);
            services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, SiloAdmission>();
            Secure(services, book, isReplica: false);
            if (BuildTool.IsRunning || services.Any(service => service.ServiceType == typeof(ILocalSiloDetails)))
                DeferredSilo.AddTo(services, provider => provider.GetRequiredService<ReplicaTls>().Refusal);
        });
        Spread(book);
        return book;
    }

    /// <summary>
    /// Declares that only the application's own processes can reach these ports of the silo, so they need no authentication. Anyone who
    /// does reach one can run any command and read any data.
    /// </summary>
    /// <param name="book">A book that runs on silos or replicas.</param>
    /// <param name="ports"><see cref="OrleansPorts.Gateway"/> admits Orleans clients without TLS, and <see cref="OrleansPorts.Silo"/> silos
    /// that do not have the book.</param>
    public static DaybookBuilder TrustNetwork(this DaybookBuilder book, OrleansPorts ports)
    {
        ArgumentNullException.ThrowIfNull(book);
        book.Setup.AddServices((services, _) => services.AddSingleton(new TrustedNetwork(ports)));
        return book;
    }

    /// <summary>Closes the ports of a silo or replica to strangers.</summary>
    internal static void Secure(IServiceCollection services, DaybookBuilder book, bool isReplica) => services
        .AddSingleton(provider => new SiloPorts(provider, isReplica))
        .AddSingleton<IConfigurationValidator>(provider => provider.GetRequiredService<SiloPorts>())
        .AddSingleton(provider => Create<ReplicaTrust>(provider, book.Scheduler))
        .AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(provider => provider.GetRequiredService<ReplicaTrust>())
        .AddSingleton<ReplicaTls>()
        .AddSingleton<IPostConfigureOptions<SiloConnectionOptions>>(provider => provider.GetRequiredService<ReplicaTls>());

    /// <summary>Spreads the partitions of a book over the silos.</summary>
    internal static void Spread(DaybookBuilder book)
    {
        book.Setup.JoinCluster(ServiceOf<ClusterNetwork>, ServiceOf<SiloCache>);
        book.Setup.AddServices((services, _) => AddTo(services, book));
    }

    /// <summary>Registers the transport of a silo or replica that may own partitions.</summary>
    internal static void AddNetwork(IServiceCollection services, Func<IServiceProvider, ClusterNetwork> create) => services
        .AddSingleton<LostConnections>()
        .AddSingleton<IPostConfigureOptions<SiloConnectionOptions>>(provider => provider.GetRequiredService<LostConnections>())
        .AddSingleton(provider =>
        {
            var network = create(provider);
            provider.GetRequiredService<LostConnections>().Ended += network.NoteLostConnection;
            return network;
        });

    private static void AddTo(IServiceCollection services, DaybookBuilder book)
    {
        SiloJobs.AddToBook(services);
        services.AddSingleton(provider => Create<SiloPartitions>(provider, book.Scheduler));
        AddNetwork(services, provider => Create<SiloNetwork>(provider, book.Scheduler));
        services.AddGrainService<RouteService>();
        services.AddSingleton<BookSilos>();
        services.AddSingleton<IGrainPropertiesProvider, BookSiloMark>();
        OtherErrorsCodec.AddTo(services);
        services.AddSingleton<SiloCache>();
        services.AddGrainService<CacheService>();
        services.AddSingleton<RemoteSilos>();
        services.AddGrainService<PartitionService>();
        AddDirectory(services);
        // each class of grains has its own category
        services.AddPlacementDirector<AggregatePlacement, AggregateDirector>(ServiceLifetime.Transient);
        services.TryAddEnumerable(ServiceDescriptor.Singleton<ILifecycleParticipant<ISiloLifecycle>, PartitionKeeper>(
            provider => Create<PartitionKeeper>(provider, book.Scheduler)));
    }

    /// <summary>
    /// Silos of 0.6.0 have Orleans' distributed directory for <see cref="PartitionGrain"/>, and expect every silo to hold its range.
    /// Its entries are not leased to a dead silo, because the partition has a lease of its own.
    /// </summary>
    private static void AddDirectory(IServiceCollection services)
    {
        var first = services.Count;
#pragma warning disable ORLEANSEXP003 // may change; safety does not rest on it
        new SiloServices(services).AddDistributedGrainDirectory(PartitionGrain.Directory);
#pragma warning restore ORLEANSEXP003
        services.Configure<GrainDirectoryOptions>(options => options.RangeLeaseDuration = TimeSpan.Zero);
        for (var i = first; i < services.Count; i++)
        {
            if (services[i].ServiceType == typeof(ILifecycleParticipant<ISiloLifecycle>) && services[i].ImplementationFactory is { } make)
                services[i] = ServiceDescriptor.Singleton<ILifecycleParticipant<ISiloLifecycle>>(provider => new DirectoryHandover(
                    (ILifecycleParticipant<ISiloLifecycle>)make(provider), () => provider.GetRequiredService<BookSilos>().HasOthers(),
                    ClusterClockAttribute.In(provider)));
        }
    }

    /// <summary>The book opens and warms up before the silo joins its cluster and gets partitions.</summary>
    internal static void StartBookFirst(IServiceCollection services)
    {
        if (services.Any(service => service.ServiceType == typeof(BookStartsFirst)))
            return;
        services.AddSingleton<BookStartsFirst>();
        var book = services.Last(service => service.ServiceType == typeof(IHostedService));
        services.Remove(book);
        services.Insert(0, book);
    }

    private static T Create<T>(IServiceProvider services, params object[] more) => ActivatorUtilities.CreateInstance<T>(services, more);

    internal static T ServiceOf<T>(IServiceProvider? services)
        where T : class =>
        services?.GetService<IGrainFactory>() is not null ? services.GetRequiredService<T>()
            : throw new DaybookException(ErrorCode.InvalidArgument,
            $"{nameof(OnSilos)} needs a host that is a silo: call builder.UseOrleans(…), and add the book with builder.AddDaybook(…). " +
            $"{nameof(ReplicaExtensions.OnReplicas)} needs only AddDaybook.");

    /// <summary>Marks a container in which the book has been moved to the front.</summary>
    private sealed class BookStartsFirst;

    /// <summary>The services of a silo, for extensions that ask for its builder.</summary>
    private sealed class SiloServices(IServiceCollection services) : ISiloBuilder
    {
        public IServiceCollection Services => services;

        public IConfiguration Configuration { get; } = new ConfigurationBuilder().Build();
    }
}
