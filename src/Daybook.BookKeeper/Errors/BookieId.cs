namespace Daybook.BookKeeper;

/// <summary>The id of a bookie (a BookKeeper storage server).</summary>
/// <remarks>
/// <para>Any text is valid, because the bookie's address comes from its registration in ZooKeeper.</para>
/// <para>The id appears in ledger metadata, and under the <c>available</c> node in ZooKeeper.</para>
/// </remarks>
/// <param name="Value">The id as text, often <c>host:port</c>.</param>
public readonly record struct BookieId(string Value)
{
    /// <inheritdoc/>
    public override string ToString() => Value;
}
