using Daybook.Core.Consumers;

namespace Daybook;

/// <summary>Extension methods that read a book's events grouped by the command (transaction) that produced them.</summary>
public static class TransactionExtensions
{
    /// <summary>Reads the committed transactions, each with one command's events from all partitions.</summary>
    /// <remarks>
    /// A few transactions that commit during the read may be included. Each stream's events come in order. Works in any process of the
    /// book, and in clients of silos.
    /// </remarks>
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

    /// <summary>Reads the committed transactions, like <see cref="ReadTransactionsAsync"/>, and then keeps waiting for new ones.</summary>
    /// <remarks>
    /// It reads only as fast as it is enumerated, and survives changes of owner. It ends when the token is cancelled or the book closes
    /// (<see cref="ErrorCode.Closed"/>), and without an error when the book's host begins to stop.
    /// </remarks>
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
