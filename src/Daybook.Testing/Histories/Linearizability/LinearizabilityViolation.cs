using System.Text;

namespace Daybook.Testing.Histories.Linearizability;

/// <summary>Why a history is not linearizable.</summary>
/// <remarks><see cref="LongestPrefix"/> explains the history up to the completion of <see cref="Unplaceable"/>.</remarks>
/// <typeparam name="TCall">The request type.</typeparam>
/// <typeparam name="TReturn">The response type.</typeparam>
/// <param name="Key">The key whose results no order of operations explains.</param>
/// <param name="LongestPrefix">The longest valid order of operations that the checker found before it got stuck at
/// <paramref name="Unplaceable"/>.</param>
/// <param name="Unplaceable">The completed operation that must come next after <paramref name="LongestPrefix"/>, but whose result the model
/// does not allow there.</param>
/// <param name="State">The model's state after the operations in <paramref name="LongestPrefix"/>.</param>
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
