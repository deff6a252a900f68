namespace Daybook.BookKeeper;

/// <summary>A bookie's id, as it appears in ensembles and under <c>available</c> in ZooKeeper.</summary>
/// <param name="Value">The id: often <c>host:port</c>, but any text is valid. The bookie's address comes from its registration.</param>
public readonly record struct BookieId(string Value)
{
    /// <inheritdoc/>
    public override string ToString() => Value;
}
