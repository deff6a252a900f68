namespace Daybook.Servers.Histories;

/// <summary>
/// The calls that concurrent clients made during a test, with their results, in the order they started. Pass it to a checker to find
/// consistency bugs.
/// </summary>
/// <typeparam name="TCall">The request type.</typeparam>
/// <typeparam name="TReturn">The response type.</typeparam>
public sealed class History<TCall, TReturn>
{
    private readonly Operation<TCall, TReturn>[] _operations;

    /// <summary>
    /// Creates a test history from the calls that clients made and their results. The calls are sorted by start time and numbered from 0.
    /// </summary>
    /// <exception cref="ArgumentException">An operation completes before it is invoked, or has a completion where its outcome is
    /// unknown.</exception>
    public History(IEnumerable<Operation<TCall, TReturn>> operations)
    {
        ArgumentNullException.ThrowIfNull(operations);
        _operations = [.. operations.OrderBy(o => o.Invoked).Select((o, index) => o.Index == index ? o : o with { Index = index })];
        foreach (var operation in _operations)
        {
            if (operation.Completed < operation.Invoked)
                throw new ArgumentException($"Operation {operation} completes before it is invoked.", nameof(operations));
            if ((operation.Completed == LogicalTime.Never) != (operation.Completion == Completion.Info))
                throw new ArgumentException($"Operation {operation} must have a completion, unless its outcome is unknown.",
                    nameof(operations));
        }
    }

    /// <summary>The recorded operations. Each one's <see cref="Operation{TCall, TReturn}.Index"/> is its position in this list.</summary>
    public IReadOnlyList<Operation<TCall, TReturn>> Operations => _operations;
}
