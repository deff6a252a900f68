using System.Text;

namespace Daybook.Testing.Histories.Serializability;

/// <summary>A violation of strict serializability.</summary>
/// <param name="Kind">The kind of anomaly.</param>
/// <param name="Key">The key of the affected list, or null for a cycle.</param>
/// <param name="Explanation">What was seen, in one sentence.</param>
/// <param name="Transactions">The transactions that take part.</param>
/// <param name="Cycle">The dependencies between transactions that form the cycle, in order. Empty if the anomaly is not a cycle.</param>
public sealed record Anomaly(
    AnomalyKind Kind,
    string? Key,
    string Explanation,
    IReadOnlyList<Operation<ListTransaction, ListTransaction>> Transactions,
    IReadOnlyList<Dependency> Cycle)
{
    /// <summary>The anomaly's conventional name, such as <c>G-single</c>.</summary>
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
