namespace Daybook.Servers.Histories.Serializability;

/// <summary>A transaction in a serializability test, which reads and appends to named lists of numbers.</summary>
/// <remarks>In a request, its reads have no results. The response has the same operations, with the values read.</remarks>
public sealed class ListTransaction
{
    /// <summary>Creates a test transaction from its steps. The test data is lists, and each step reads one or appends to it.</summary>
    public ListTransaction(params IEnumerable<ListOperation> operations) => Operations = [.. operations];

    /// <summary>The test transaction's list reads and appends, in the order in which they run.</summary>
    public IReadOnlyList<ListOperation> Operations { get; }

    /// <inheritdoc />
    public override string ToString() => $"[{string.Join(' ', Operations)}]";
}
