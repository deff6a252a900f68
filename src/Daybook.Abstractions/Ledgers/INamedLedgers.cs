namespace Daybook.Ledgers;

/// <summary>A store that several books share. Each ledger carries the name that its book has in the store.</summary>
internal interface INamedLedgers
{
    /// <summary>The name that this instance gives its ledgers.</summary>
    string Name { get; }

    /// <summary>The ledgers of all books. It reads only metadata, so it also lists ledgers whose entries are lost.</summary>
    IAsyncEnumerable<NamedLedger> ListAllAsync(CancellationToken cancellationToken);
}

/// <summary>A ledger in a shared store.</summary>
/// <param name="Id">Its id in the store.</param>
/// <param name="Name">The name of its book.</param>
/// <param name="Metadata">What its creator recorded.</param>
internal sealed record NamedLedger(LedgerId Id, string Name, ReadOnlyMemory<byte> Metadata);
