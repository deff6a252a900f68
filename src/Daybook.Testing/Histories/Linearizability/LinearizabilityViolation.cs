using System.Text;

namespace Daybook.Testing.Histories.Linearizability;

/// <summary>Why a history is not linearizable.</summary>
/// <typeparam name="TCall">The request type.</typeparam>
/// <typeparam name="TReturn">The response type.</typeparam>
/// <param name="Key">The key whose results no order of operations explains.</param>
/// <param name="LongestPrefix">An order that explains the history up to <paramref name="Unplaceable"/>'s completion; no order tried gets
/// further.</param>
/// <param name="Unplaceable">The operation that has to come next, because it is completed, and whose answer does not fit there.</param>
/// <param name="State">The model's state after the prefix.</param>
public sealed record LinearizabilityViolation<TCall, TReturn>(
    string Key,
    IReadOnlyList<Operation<TCall, TReturn>> LongestPrefix,
    Operation<TCall, TReturn> Unplaceable,
    string State)
{
    private const int OperationsShown = 10;

    /// <inheritdoc />
    public override string ToString()
    {
        var text = new StringBuilder().AppendLine($"key \"{Key}\", an order of {LongestPrefix.Count} operations, which ends with");
        foreach (var operation in LongestPrefix.TakeLast(OperationsShown)) text.AppendLine($"  {operation}");
        return text.AppendLine($"leads to state {State}, where this one does not fit:").Append($"  {Unplaceable}").ToString();
    }
}
