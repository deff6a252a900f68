using Daybook.Core.Consumers;

namespace Daybook;

/// <summary>Reads a book by transaction.</summary>
public static class TransactionExtensions
{
    /// <summary>
    /// Reads the transactions that are committed now; a few later ones may be among them. Each has the events of one command from all
    /// partitions, and the events of each stream come in order. Works in any process of the book, and in clients of silos.
    /// </summary>
    /// <param name="streams">The event store of a book.</param>
    /// <param name="from">Where to continue: <see cref="BookTransaction.Checkpoint"/> of the last transaction that was read. Null: from
    /// the first that is kept.</param>
    /// <param name="filter">Which events; null for all. A transaction without any of them is left out.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="DaybookException">The position belongs to another book or precedes a re-partitioning
    /// (<see cref="ErrorCode.OtherBook"/>), needs records that were truncated (<see cref="ErrorCode.Truncated"/>), or lies beyond the head
    /// (<see cref="ErrorCode.InvalidArgument"/>).</exception>
    public static TransactionFeed ReadTransactionsAsync(
        this IEventStore streams, TransactionPosition? from = null, EventFilter? filter = null,
        CancellationToken cancellationToken = default) => new(StoreOf(streams), from, filter, isEndless: false, cancellationToken);

    /// <summary>
    /// Like <see cref="ReadTransactionsAsync"/>, but then waits for new transactions. It reads no faster than it is enumerated, and
    /// outlives changes of owners. It ends with the token, or with the book (<see cref="ErrorCode.Closed"/>).
    /// </summary>
    /// <inheritdoc cref="ReadTransactionsAsync"/>
    public static TransactionFeed SubscribeToTransactionsAsync(
        this IEventStore streams, TransactionPosition? from = null, EventFilter? filter = null,
        CancellationToken cancellationToken = default) => new(StoreOf(streams), from, filter, isEndless: true, cancellationToken);

    internal static ITransactionStore StoreOf(IEventStore streams)
    {
        ArgumentNullException.ThrowIfNull(streams);
        return streams as ITransactionStore ?? throw new DaybookException(ErrorCode.InvalidArgument,
            $"'{streams.GetType().Name}' cannot be read by transaction. Use the event store of the book itself.");
    }
}
