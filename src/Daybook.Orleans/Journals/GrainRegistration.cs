using System.Runtime.CompilerServices;
using Daybook.Orleans.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Serialization;
using Orleans.Serialization.TypeSystem;
using Orleans.Storage;

namespace Daybook.Orleans.Journals;

/// <summary>What <c>AddGrainStreams</c> adds to one book and to its host.</summary>
internal sealed class GrainRegistration : IHostedService
{
    private static readonly ConditionalWeakTable<DaybookBuilder, GrainRegistration> s_books = [];

    private readonly DaybookBuilder _book;
    private GrainEventCodec? _codec;
    private List<(string Class, string Name)> _names = [];

    /// <summary>Registers the types of the grains' streams in a book.</summary>
    public GrainRegistration(DaybookBuilder book)
    {
        s_books.Add(_book = book, this);
        book.AddAggregate<StoredGrainState>().AddEvent<GrainLogCleared>().Ignore(LogSnapshot.EventType)
            .AddUpcast<GrainEvent, object>(stored => _codec?.Open(stored) ?? stored);
        book.Setup.CheckTruncation(RejectLog);
        book.Setup.DeclareGrains(() => _names);
    }

    public GrainStreamOptions Options { get; } = new();

    public static GrainRegistration? Of(DaybookBuilder book) => s_books.TryGetValue(book, out var found) ? found : null;

    public void AddTo(IServiceCollection services)
    {
        services.AddSingleton(provider => new GrainBook(
            provider.GetRequiredService<IDaybook>(), Options, _book.Setup.Options, _book.Scheduler,
            provider.GetRequiredService<TimeProvider>()) { Host = provider.GetRequiredService<IBookHost>() });
        services.AddSingleton(provider => new CheckedSerializer(SerializerOf(provider)!, Options));
        services.AddSingleton(provider =>
            new GrainEventCodec(provider.GetRequiredService<CheckedSerializer>(), provider.GetRequiredService<TypeConverter>()));

        // A host creates all its services before it starts the first, so the codec is there before a projection reads an event.
        services.AddSingleton<IHostedService>(provider =>
        {
            _codec = SerializerOf(provider) is null ? null : provider.GetRequiredService<GrainEventCodec>();
            _names = GrainNames.Of(provider);
            return this;
        });
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Only a grain can fold its log, so the book cannot replace the events by a snapshot.</summary>
    private static void RejectLog(StreamId stream)
    {
        if (GrainStreams.IsLog(stream))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Nothing was truncated, because the JournaledGrain in '{stream}' needs all its events. To save disk space, move old " +
                "ledgers to tiers.");
    }

    /// <summary>Orleans registers its default only in silos, so a client makes the same one. A host without Orleans has none.</summary>
    private static IGrainStorageSerializer? SerializerOf(IServiceProvider services) => services.GetService<IGrainStorageSerializer>()
        ?? (services.GetService<OrleansJsonSerializer>() is { } json ? new JsonGrainStorageSerializer(json) : null);
}
