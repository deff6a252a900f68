using Daybook.Orleans.Journals;
using Daybook.Orleans.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.EventSourcing;
using Orleans.Providers;
using Orleans.Runtime.Hosting;
using Orleans.Serialization.Serializers;
using Orleans.Storage;

namespace Daybook.Orleans;

/// <summary>Stores the events and states of ordinary Orleans grains in a book.</summary>
public static class GrainStorageExtensions
{
    /// <summary>Enables storing the events and state of Orleans grains in the book.</summary>
    /// <remarks>
    /// Call it in every process of the book, and choose the providers on the silo: <see cref="AddDaybookGrainStorage"/> and
    /// <see cref="AddDaybookLogConsistencyProvider"/>.
    /// </remarks>
    public static DaybookBuilder AddGrainStreams(this DaybookBuilder book) => book.AddGrainStreams(static _ => { });

    /// <inheritdoc cref="AddGrainStreams(DaybookBuilder)"/>
    /// <param name="book">The book.</param>
    /// <param name="configure">Sets the options.</param>
    public static DaybookBuilder AddGrainStreams(this DaybookBuilder book, Action<GrainStreamOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(book);
        ArgumentNullException.ThrowIfNull(configure);
        configure((GrainRegistration.Of(book) ?? Register(book)).Options);
        return book;
    }

    /// <summary>Adds an Orleans storage provider that saves grain state in Daybook.</summary>
    /// <remarks>
    /// It supports <c>IPersistentState</c>, <c>Grain&lt;T&gt;</c> and transactional state. It uses the
    /// <see cref="IGrainStorageSerializer"/> that is registered under its name, or else the silo's.
    /// </remarks>
    /// <param name="silo">The silo. Its host needs a book with <see cref="AddGrainStreams(DaybookBuilder)"/>.</param>
    /// <param name="name">The name by which grains choose the provider. A storage provider has it in the names of its streams.</param>
    public static ISiloBuilder AddDaybookGrainStorage(this ISiloBuilder silo, string name)
    {
        Prepare(silo, name, isLog: false);
        silo.Services.TryAddEnumerable(ServiceDescriptor.Singleton<IConfigureGrainContextProvider, RefusableLogSetup>());
        silo.Services.AddGrainStorage(name, static (services, key) =>
        {
            var book = BookOf(services);
            var serializer = services.GetKeyedService<IGrainStorageSerializer>(key) is { } own
                ? new CheckedSerializer(own, book.Options)
                : services.GetRequiredService<CheckedSerializer>();
            var refusals = new StorageRefusals(
                book, services.GetRequiredService<IGrainContextAccessor>(), services.GetRequiredService<ILogger<StorageRefusals>>());
            return new StateStorage(key, book, serializer, services.GetRequiredService<IActivatorProvider>(), refusals);
        });
        return silo;
    }

    /// <summary>Adds Daybook as the default grain storage provider.</summary>
    /// <inheritdoc cref="AddDaybookGrainStorage"/>
    public static ISiloBuilder AddDaybookGrainStorageAsDefault(this ISiloBuilder silo) =>
        silo.AddDaybookGrainStorage(ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME);

    /// <summary>
    /// Adds a named Orleans log-consistency provider that stores each <c>JournaledGrain</c>'s events in a Daybook stream. These grains need
    /// no separate storage provider.
    /// </summary>
    /// <inheritdoc cref="AddDaybookGrainStorage"/>
    public static ISiloBuilder AddDaybookLogConsistencyProvider(this ISiloBuilder silo, string name)
    {
        Prepare(silo, name, isLog: true);

        // Only Orleans' own providers can register the services that every JournaledGrain needs. The later registration wins.
        silo.AddLogStorageBasedLogConsistencyProvider(name);
        silo.Services.AddKeyedSingleton<ILogViewAdaptorFactory>(name, static (services, _) => new LogProvider(
            BookOf(services), services.GetRequiredService<CheckedSerializer>(), services.GetRequiredService<GrainEventCodec>(),
            services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping));
        return silo;
    }

    /// <summary>
    /// Stores the events of Orleans <c>JournaledGrain</c> classes in Daybook, by making it the default log-consistency provider.
    /// </summary>
    /// <inheritdoc cref="AddDaybookGrainStorage"/>
    public static ISiloBuilder AddDaybookLogConsistencyProviderAsDefault(this ISiloBuilder silo) =>
        silo.AddDaybookLogConsistencyProvider(ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME);

    private static GrainRegistration Register(DaybookBuilder book)
    {
        var registration = new GrainRegistration(book);
        book.Setup.AddServices((services, key) =>
        {
            if (key is not null)
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"The book '{key}' cannot hold the streams of grains. Call {nameof(AddGrainStreams)} on the book without a key.");
            SiloExtensions.StartBookFirst(services);
            registration.AddTo(services);
        });
        return registration;
    }

    private static void Prepare(ISiloBuilder silo, string name, bool isLog)
    {
        ArgumentNullException.ThrowIfNull(silo);
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        silo.Services.AddSingleton(new GrainProvider(name, isLog));
        silo.Services.AddTransient<IConfigurationValidator>(static services => new BookValidator(services));
    }

    private static GrainBook BookOf(IServiceProvider services) => services.GetService<GrainBook>()
        ?? throw new DaybookException(ErrorCode.InvalidArgument,
            $"Daybook's providers for grains need a book: call builder.AddDaybook(book => book.{nameof(AddGrainStreams)}()…). In a " +
            $"silo that does not host the book, call builder.AddDaybookClient(book => book.{nameof(AddGrainStreams)}()).");

    /// <summary>Fails the start of a silo that has a provider but no book.</summary>
    private sealed class BookValidator(IServiceProvider services) : IConfigurationValidator
    {
        public void ValidateConfiguration() => BookOf(services);
    }
}
