using Daybook.Core.Model;

namespace Daybook.Core.Consumers;

/// <summary>An event store that can be read by transaction.</summary>
internal interface ITransactionStore
{
    /// <summary>Cancelled when the book's host begins to stop; never for a book without a host.</summary>
    CancellationToken Stopping => CancellationToken.None;

    /// <summary>The book's readers and what it has registered, once it is open.</summary>
    ValueTask<(TransactionReaders Readers, CurrentModel Models)> TransactionsAsync(CancellationToken cancellationToken);
}
