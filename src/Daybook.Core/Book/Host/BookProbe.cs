using System.Buffers;
using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Core.Serialization;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook;

/// <summary>What the scenarios of Daybook.Testing see of a book beyond its public API.</summary>
internal sealed class BookProbe(Book book)
{
    public BookCatalog Catalog => BookCatalog.Of(book.Model);

    /// <summary>A builder for a book whose handlers may set timers, which never fire.</summary>
    public static DaybookBuilder BuilderWithIdleTimers() => new DaybookBuilder { SendsScheduled = false }.AddTimers();

    public static bool SendsTimers(DaybookBuilder builder) => builder.Projections.SendsTimers;

    /// <summary>Lets a test's steps use a book that declares tenants without choosing one.</summary>
    public static void AllowCallsWithoutTenant(DaybookBuilder builder) => builder.Ambient.IsRequired = false;

    /// <summary>Replaces the stores of an application's registration by memory, and removes what cannot work without a server.</summary>
    public static DaybookBuilder Isolate(DaybookBuilder builder)
    {
        AllowCallsWithoutTenant(builder);
        builder.Setup.LeaveOutServers();
        builder.Projections.RemoveExternal();
        builder.Register(model => model.IsPartial = true);
        return builder.Register(model => model.Feature<PersonalDataFeature>().Keys = null).UseMemory()
            .UseProjectionSink(_ => new(new MemoryProjections(builder.DocumentJson)));
    }

    /// <summary>Registers what a host injects from a book, as instances and factories.</summary>
    /// <param name="builder">The book.</param>
    /// <param name="registered">Receives the services.</param>
    /// <param name="services">Resolves them, and those of the application.</param>
    /// <param name="time">The clock.</param>
    /// <returns>Opens and closes the book.</returns>
    public static BookHost AddHost(DaybookBuilder builder, IServiceCollection registered, IServiceProvider services, TimeProvider time)
    {
        builder.Options.StandBy = false;
        builder.Setup.RegisterBook(registered, null, _ => NullLogger.Instance);
        BookHost host = new LocalBookHost(builder, services, time, NullLoggerFactory.Instance, NullLogger.Instance);
        registered.AddSingleton(host).AddSingleton(time).AddSingleton<ILoggerFactory>(NullLoggerFactory.Instance);
        return host;
    }

    /// <summary>Makes the book decide every command and fold every event twice, and fail commands whose two results differ.</summary>
    public static DaybookBuilder CheckDeterminism(DaybookBuilder builder) =>
        builder.Register(model => model.ChecksFolds = model.ChecksPurity = true);

    /// <summary>Registers an event type that no state needs to handle.</summary>
    public static void AddEventType(DaybookBuilder builder, Type type) => builder.Register(model => model.AddUnchangingEvent(type));

    public static bool IsEventType(Type type) => EventTypes.IsEvent(type);

    /// <summary>Serializes the result of a preparation.</summary>
    /// <exception cref="Exception">It does not survive a round trip.</exception>
    public static void WritePrepared(object value, IBufferWriter<byte> destination) =>
        new ValueCheck(value.GetType(), new JsonEventSerializer()).Write(value, destination);

    /// <summary>When the next timer of the first partition is due; null if none is pending.</summary>
    /// <param name="sink">The store of the book's read models.</param>
    /// <param name="partitions">The number of its partitions.</param>
    public static async Task<DateTimeOffset?> NextTimerAsync(IProjectionSink sink, int partitions)
    {
        DateTimeOffset? next = null;
        foreach (var queue in Enumerable.Range(0, partitions).Select(i => TimerTable.QueueOf(new PartitionId(i))))
        {
            await foreach (var (key, timer) in sink.ReadModel(new TimerTable()).QueryAsync(queue, limit: 1).ConfigureAwait(false))
                next = !key.StartsWith(queue, StringComparison.Ordinal) || next < timer.At ? next : timer.At;
        }
        return next;
    }

    /// <inheritdoc cref="BookSettling.WaitAsync"/>
    public static Task WaitUntilSettledAsync(IDaybook book, TimeSpan timeout, CancellationToken cancellationToken) =>
        new BookSettling((book as TenantBook)?.Host ?? ITenantHost.Behind(book) ?? throw new DaybookException(ErrorCode.InvalidArgument,
            $"'{book.GetType().Name}' is not a book that Daybook opened or injected, or a wrapper that forwards its Streams."))
            .WaitAsync(timeout, cancellationToken);

    /// <summary>The type in which states get an event.</summary>
    public Type TypeReadOf(object @event) =>
        book.Model.Codec.IsUpcast(@event.GetType()) ? book.Model.Codec.TypeReadOf(@event) : @event.GetType();

    /// <summary>Serializes a command as for another process.</summary>
    /// <exception cref="Exception">It does not survive a round trip.</exception>
    public void WriteCommand(object command, IBufferWriter<byte> destination) =>
        book.Model.Command(command.GetType()).Form.Send(command, destination);

    /// <summary>The state of a stream; null if it has none, or if the book never stores states of its type.</summary>
    public async Task<(AggregateInfo Aggregate, object State)?> ReadStorableStateAsync(StreamId stream) =>
        book.Model.AggregateOf(stream) is { Form.IsStored: true } aggregate
        && await book.Client.Partitions.ReadStateAsync(stream, aggregate, null, CancellationToken.None).ConfigureAwait(false)
            is (_, { } state)
            ? (new AggregateInfo(aggregate), state)
            : null;

    /// <summary>The streams that the tags of an event name.</summary>
    public IEnumerable<StreamId> TagsOf(object @event)
    {
        var tags = new List<Target>();
        book.Model.Aggregates.FirstOrDefault()?.Tags?.Collect(@event, tags);
        return tags.Select(tag => tag.Stream);
    }

    /// <summary>Reads a stream, including the events that set and cancel timers.</summary>
    public IAsyncEnumerable<RecordedEvent> ReadAsync(StreamId stream, StreamVersion? from, ReadDirection direction) =>
        book.Client.Partitions.ReadEventsAsync(stream, from, direction, CancellationToken.None);

    /// <summary>Reads the events that a projection or reaction of this class receives, partition by partition.</summary>
    public IAsyncEnumerable<RecordedEvent> ReadAllFor(Type consumer) =>
        book.StoredEventsAsync().Where((EventAudience.Of(consumer) with { Versions = () => book.Model.Codec.Versions }).Gets);

    /// <summary>The body of an event as it was before its personal data was encrypted.</summary>
    public ValueTask<ReadOnlyMemory<byte>> RevealAsync(RecordedEvent recorded) =>
        book.Model.Codec.Personal.RevealAsync(recorded, CancellationToken.None);
}
