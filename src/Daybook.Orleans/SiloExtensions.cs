using Daybook.Hosting;
using Daybook.Orleans.Caching;
using Daybook.Orleans.Grains;
using Daybook.Orleans.Partitions;
using Daybook.Orleans.Replicas;
using Daybook.Orleans.Routing;
using Daybook.Orleans.Supervision;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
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
            if (BuildTool.IsRunning)
                DeferredSilo.AddTo(services);
        });
        Spread(book);
        return book;
    }

    /// <summary>Spreads the partitions of a book over the silos.</summary>
    internal static void Spread(DaybookBuilder book)
    {
        book.Setup.JoinCluster(ServiceOf<ClusterNetwork>, ServiceOf<SiloCache>);
        book.Setup.AddServices((services, _) => AddTo(services, book));
    }

    private static void AddTo(IServiceCollection services, DaybookBuilder book)
    {
        SiloJobs.AddToBook(services);
        services.AddSingleton(provider => Create<SiloPartitions>(provider, book.Scheduler));
        services.AddSingleton<ClusterNetwork>(provider => Create<SiloNetwork>(provider, book.Scheduler));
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
