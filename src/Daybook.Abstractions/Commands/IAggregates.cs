namespace Daybook;

/// <summary>
/// Looks up aggregates whose keys follow from other states. Declare it as a parameter of a handler or query. The aggregates join its
/// transaction, and <see cref="Decision.On{TState}"/> can then emit events for any aggregate of this type.
/// </summary>
/// <remarks>A call of the handler that asks for an aggregate that is not locked yet is discarded, and repeated once it is.</remarks>
/// <typeparam name="TState">The state type.</typeparam>
public interface IAggregates<out TState> where TState : class
{
    /// <summary>Gets a state. If the aggregate does not exist, the command is rejected with <c>not-found</c>.</summary>
    /// <param name="key">The aggregate's key.</param>
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Naming", "CA1716", Justification = "The usual name; applications only call it.")]
    TState Get(object key);

    /// <summary>Gets a state, or null if the aggregate does not exist.</summary>
    /// <param name="key">The aggregate's key.</param>
    TState? Find(object key);

    /// <summary>Like <see cref="Get"/> for several keys, in one step.</summary>
    /// <returns>One state for each key, in the same order.</returns>
    IReadOnlyList<TState> GetMany<TKey>(IEnumerable<TKey> keys) where TKey : notnull;

    /// <summary>Like <see cref="Find"/> for several keys, in one step.</summary>
    /// <returns>One state or null for each key, in the same order.</returns>
    IReadOnlyList<TState?> FindMany<TKey>(IEnumerable<TKey> keys) where TKey : notnull;
}
