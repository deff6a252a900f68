namespace Daybook.Testing.Histories.Serializability;

/// <summary>
/// A transaction on append-only lists. In a request, its reads have no results. The response has the same operations, with the values read.
/// </summary>
public sealed class ListTransaction
{
    /// <summary>A transaction that does these operations in order.</summary>
    public ListTransaction(params IEnumerable<ListOperation> operations) => Operations = [.. operations];

    /// <summary>The operations in order.</summary>
    public IReadOnlyList<ListOperation> Operations { get; }

    /// <inheritdoc />
    public override string ToString() => $"[{string.Join(' ', Operations)}]";
}
