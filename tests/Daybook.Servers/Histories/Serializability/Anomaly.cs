using System.Text;

namespace Daybook.Servers.Histories.Serializability;

/// <summary>
/// A consistency bug found in a test history: evidence that transactions did not behave as if they ran one at a time, in real-time order.
/// </summary>
/// <param name="Kind">The kind of anomaly.</param>
/// <param name="Key">
/// The key of the list that was read with inconsistent contents. Null if the anomaly is a circular dependency between transactions.
/// </param>
/// <param name="Explanation">A one-line description of the inconsistency that was found.</param>
/// <param name="Transactions">The transactions involved in the inconsistency.</param>
/// <param name="Cycle">
/// The circular chain of dependencies that makes the transactions impossible to order, such as A before B and B before A. Empty for other
/// kinds of anomalies.
/// </param>
public sealed record Anomaly(
    AnomalyKind Kind,
    string? Key,
    string Explanation,
    IReadOnlyList<Operation<ListTransaction, ListTransaction>> Transactions,
    IReadOnlyList<Dependency> Cycle)
{
    /// <summary>The name that database literature uses for this kind of consistency bug, such as <c>G-single</c> for read skew.</summary>
    /// <remarks>
    /// It ends in <c>-process</c> if the cycle depends on process order, or in <c>-realtime</c> if it depends on real-time order (the
    /// history is then serializable, but not strictly).
    /// </remarks>
    public string Name => (Kind == AnomalyKind.GSingle ? "G-single" : Kind.ToString()) + Suffix;

    private string Suffix =>
        Cycle.Any(d => d.Kind == DependencyKind.RealTime) ? "-realtime"
        : Cycle.Any(d => d.Kind == DependencyKind.Process) ? "-process"
        : "";

    /// <inheritdoc />
    public override string ToString()
    {
        var text = new StringBuilder($"{Name}: {Explanation}");
        foreach (var transaction in Transactions) text.AppendLine().Append($"  {transaction}");
        return text.ToString();
    }
}
