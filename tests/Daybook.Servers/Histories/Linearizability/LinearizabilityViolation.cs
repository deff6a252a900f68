using System.Text;

namespace Daybook.Servers.Histories.Linearizability;

/// <summary>Explains a failed check: which recorded call returned a result that is impossible if the calls ran one at a time.</summary>
/// <remarks><see cref="LongestPrefix"/> explains the history up to the completion of <see cref="Unplaceable"/>.</remarks>
/// <typeparam name="TCall">The request type.</typeparam>
/// <typeparam name="TReturn">The response type.</typeparam>
/// <param name="Key">The key of the object, such as an account, that returned inconsistent results.</param>
/// <param name="LongestPrefix">
/// The calls that the checker could arrange in a valid order before it reached the call with the impossible result.
/// </param>
/// <param name="Unplaceable">The call with the impossible result: the checker could not fit it into any valid order of the calls.</param>
/// <param name="State">The object's expected state, as text, at the point where the checker found the impossible result.</param>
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
