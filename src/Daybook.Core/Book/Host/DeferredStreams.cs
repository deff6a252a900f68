using System.Runtime.CompilerServices;
using Daybook.Core.Consumers;
using Daybook.Core.Model;

namespace Daybook;

/// <summary>The streams of a book that may not be open yet when they are injected.</summary>
internal sealed class DeferredStreams(BookHost host) : IEventStore, ITransactionStore
{
    public CancellationToken Stopping => host.Stopping;

    public async ValueTask<Outcome> AppendAsync(
        StreamId stream, ExpectedVersion expected, ReadOnlyMemory<EventData> events, CommandId id, CommandOptions? options = null,
        CancellationToken cancellationToken = default) => await (await OpenAsync(cancellationToken).ConfigureAwait(false))
            .AppendAsync(stream, expected, events, id, options, cancellationToken).ConfigureAwait(false);

    public IAsyncEnumerable<RecordedEvent> ReadAsync(
        StreamId stream, StreamVersion? from = null, ReadDirection direction = ReadDirection.Forwards,
        CancellationToken cancellationToken = default) =>
        ReadAsync(streams => streams.ReadAsync(stream, from, direction, cancellationToken), cancellationToken);

    public IAsyncEnumerable<BookEvent> ReadAllAsync(BookPosition? from = null, EventFilter? filter = null,
        CancellationToken cancellationToken = default) =>
        ReadAsync(streams => streams.ReadAllAsync(from, filter, cancellationToken), cancellationToken);

    public IAsyncEnumerable<BookEvent> SubscribeAsync(BookPosition? from = null, EventFilter? filter = null,
        CancellationToken cancellationToken = default) =>
        HostStop.UntilAsync(token => ReadAsync(streams => streams.SubscribeAsync(from, filter, token), token), this, cancellationToken);

    public IAsyncEnumerable<DeliveredEvent> SubscribeAsync(
        string name, EventFilter? filter = null, BookPosition? from = null, CancellationToken cancellationToken = default) =>
        HostStop.UntilAsync(token =>
        {
            BufferedLoops.RequireNone(name); // the caller is no longer on the stack once the book has opened
            return ReadAsync(streams => streams.SubscribeAsync(name, filter, from, token), token);
        }, this, cancellationToken);

    public async ValueTask<IReadOnlyList<ParkedEvent>> ParkedAsync(string name, CancellationToken cancellationToken = default) =>
        await (await OpenAsync(cancellationToken).ConfigureAwait(false)).ParkedAsync(name, cancellationToken).ConfigureAwait(false);

    public async ValueTask ReplayAsync(ParkedEvent parked, CancellationToken cancellationToken = default) =>
        await (await OpenAsync(cancellationToken).ConfigureAwait(false)).ReplayAsync(parked, cancellationToken).ConfigureAwait(false);

    public async ValueTask DropAsync(ParkedEvent parked, CancellationToken cancellationToken = default) =>
        await (await OpenAsync(cancellationToken).ConfigureAwait(false)).DropAsync(parked, cancellationToken).ConfigureAwait(false);

    public IAsyncEnumerable<StreamSummary> StreamsAsync(string category, CancellationToken cancellationToken = default) =>
        ReadAsync(streams => streams.StreamsAsync(category, cancellationToken), cancellationToken);

    public async ValueTask<BookPosition> HeadAsync(CancellationToken cancellationToken = default) =>
        await (await OpenAsync(cancellationToken).ConfigureAwait(false)).HeadAsync(cancellationToken).ConfigureAwait(false);

    public async ValueTask<(TransactionReaders Readers, CurrentModel Models)> TransactionsAsync(CancellationToken cancellationToken) =>
        await TransactionExtensions.StoreOf(await OpenAsync(cancellationToken).ConfigureAwait(false)).TransactionsAsync(cancellationToken)
            .ConfigureAwait(false);

    private async ValueTask<IEventStore> OpenAsync(CancellationToken cancellationToken) =>
        (await host.ConnectedAsync(cancellationToken).ConfigureAwait(false)).Streams;

    private async IAsyncEnumerable<T> ReadAsync<T>(Func<IEventStore, IAsyncEnumerable<T>> read,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var streams = await OpenAsync(cancellationToken).ConfigureAwait(false);
        await foreach (var found in read(streams).WithCancellation(cancellationToken).ConfigureAwait(false))
            yield return found;
    }
}
