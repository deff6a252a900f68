using System.Runtime.CompilerServices;
using Daybook.Core.Consumers;
using Daybook.Projections;

namespace Daybook;

/// <summary>
/// A book's committed transactions, to read with <c>await foreach</c>. Each new loop starts again from the position that you originally
/// requested.
/// </summary>
public sealed class TransactionFeed : IAsyncEnumerable<BookTransaction>
{
    private const int UnitsOfRun = 128;

    private readonly ITransactionStore _store;
    private readonly (TransactionPosition? From, EventFilter? Filter, bool IsEndless, CancellationToken Token) _request;
    private volatile TransactionReader? _reader;

    internal TransactionFeed(ITransactionStore store, TransactionPosition? from, EventFilter? filter, bool isEndless,
        CancellationToken token) => (_store, _request) = (store, (from, filter, isEndless, token));

    /// <summary>
    /// Why the next transaction cannot be returned yet: a partition is unreadable, or a commit is still undecided. Null if reading is not
    /// blocked.
    /// </summary>
    /// <remarks>
    /// It reports the running enumeration's longest wait. Waits of a few milliseconds are normal. This property is thread-safe.
    /// </remarks>
    public TransactionWait? Wait => _reader?.Stall;

    /// <inheritdoc/>
    public IAsyncEnumerator<BookTransaction> GetAsyncEnumerator(CancellationToken cancellationToken = default) =>
        (_request.IsEndless ? HostStop.UntilAsync(ReadAsync, _store, _request.Token) : ReadAsync(_request.Token))
            .GetAsyncEnumerator(cancellationToken);

    private async IAsyncEnumerable<BookTransaction> ReadAsync([EnumeratorCancellation] CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        var (readers, models) = await _store.TransactionsAsync(token).ConfigureAwait(false);
        var selection = new EventSelection(_request.Filter, readers.Feeds.Map, models);
        var events = new BookReader(readers, models);
        await FilterNames.CheckAsync(events, _request.Filter, mayFail: true, token).ConfigureAwait(false);
        Func<RecordedEvent, object> decode = recorded => models.Now.Codec.Read(recorded);
        var (filtered, from) = (readers with { Rules = new() { Ranges = selection.Ranges } }, _request.From);
        for (var session = events.NewSession(_request.IsEndless ? ReadKind.Endless : ReadKind.Finite); session.TryBegin();)
        {
            var reader = _reader = await filtered.OpenAsync(from, _request.IsEndless, token).ConfigureAwait(false);
            try
            {
                while (!session.IsStale && await reader.ReadAsync(UnitsOfRun, token).ConfigureAwait(false) is { } run)
                {
                    List<RecordedEvent>[] selected = [.. run.Units.Select(unit => Select(unit, selection))];
                    await models.Now.Codec.PrepareAsync(selected.SelectMany(each => each), token).ConfigureAwait(false);
                    foreach (var (index, unit) in selected.Index().Where(each => each.Item.Count > 0))
                    {
                        if (!await session.MayDeliverAsync(token).ConfigureAwait(false))
                        {
                            from = run.Take(index).After;
                            break;
                        }
                        yield return new BookTransaction(run, index, unit.ConvertAll(recorded => new TransactionEvent(recorded, decode)));
                    }
                }
            }
            finally
            {
                _reader = null;
                await reader.DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    private List<RecordedEvent> Select(MergedUnit unit, EventSelection selection) =>
    [
        .. selection.CountedIn(new FeedBatch(default, default, unit.Events) { WithCopies = unit.WithCopies }).Where(recorded =>
            selection.Has(recorded) && (_request.Filter?.Partition is not { } only || recorded.Position.Partition == only))
            .Select(selection.Present),
    ];
}
