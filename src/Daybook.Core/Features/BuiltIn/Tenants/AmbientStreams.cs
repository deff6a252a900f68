using Daybook.Core.Consumers;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>The event store that applications get. Each call works in the scope of its caller.</summary>
internal sealed class AmbientStreams(ITenantHost host) : IEventStore, ITransactionStore
{
    public ITenantHost Host => host;

    public CancellationToken Stopping => TransactionExtensions.StoreOf(host.AllStreams).Stopping;

    private IEventStore Current => host.Ambient.DataScope is { IsNone: false } scope ? new TenantStreams(host, scope) : host.AllStreams;

    public ValueTask<Outcome> AppendAsync(
        StreamId stream, ExpectedVersion expected, ReadOnlyMemory<EventData> events, CommandId id, CommandOptions? options = null,
        CancellationToken cancellationToken = default) => Current.AppendAsync(stream, expected, events, id, options, cancellationToken);

    /// <summary>A stream of the caller's tenant can also be read by its stored name.</summary>
    public IAsyncEnumerable<RecordedEvent> ReadAsync(
        StreamId stream, StreamVersion? from = null, ReadDirection direction = ReadDirection.Forwards,
        CancellationToken cancellationToken = default) =>
        (host.Ambient.DataScope.Contains(stream) ? host.AllStreams : Current).ReadAsync(stream, from, direction, cancellationToken);

    public IAsyncEnumerable<BookEvent> ReadAllAsync(
        BookPosition? from = null, EventFilter? filter = null, CancellationToken cancellationToken = default) =>
        Current.ReadAllAsync(from, filter, cancellationToken);

    public IAsyncEnumerable<BookEvent> SubscribeAsync(
        BookPosition? from = null, EventFilter? filter = null, CancellationToken cancellationToken = default) =>
        Current.SubscribeAsync(from, filter, cancellationToken);

    public IAsyncEnumerable<DeliveredEvent> SubscribeAsync(
        string name, EventFilter? filter = null, BookPosition? from = null, CancellationToken cancellationToken = default) =>
        Current.SubscribeAsync(name, filter, from, cancellationToken);

    public ValueTask<IReadOnlyList<ParkedEvent>> ParkedAsync(string name, CancellationToken cancellationToken = default) =>
        Current.ParkedAsync(name, cancellationToken);

    public ValueTask ReplayAsync(ParkedEvent parked, CancellationToken cancellationToken = default) =>
        Current.ReplayAsync(parked, cancellationToken);

    public ValueTask DropAsync(ParkedEvent parked, CancellationToken cancellationToken = default) =>
        Current.DropAsync(parked, cancellationToken);

    public ValueTask<BookPosition> HeadAsync(CancellationToken cancellationToken = default) => host.AllStreams.HeadAsync(cancellationToken);

    public IAsyncEnumerable<StreamSummary> StreamsAsync(string category, CancellationToken cancellationToken = default) =>
        Current.StreamsAsync(category, cancellationToken);

    public ValueTask<(TransactionReaders Readers, CurrentModel Models)> TransactionsAsync(CancellationToken cancellationToken)
    {
        host.Ambient.RequireAllData();
        return TransactionExtensions.StoreOf(host.AllStreams).TransactionsAsync(cancellationToken);
    }
}
