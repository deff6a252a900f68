namespace Daybook;

/// <summary>
/// Lets a handler or query load additional aggregates by key, such as the customer that an order refers to. To get it, declare a method
/// parameter of this type.
/// </summary>
/// <remarks>
/// The loaded aggregates join the transaction, and <see cref="Decision.On{TState}"/> can then emit events for any aggregate of this type. A
/// call of the handler that asks for an aggregate that is not locked yet is discarded, and repeated once it is.
/// </remarks>
/// <typeparam name="TState">The state type.</typeparam>
public interface IAggregates<out TState> where TState : class
{
    /// <summary>
    /// Gets the current state of the aggregate with the given key. If it does not exist, the command is rejected with <c>not-found</c>.
    /// </summary>
    /// <param name="key">The aggregate's key.</param>
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Naming", "CA1716", Justification = "The usual name; applications only call it.")]
    TState Get(object key);

    /// <summary>Gets the current state of the aggregate with the given key, or null if it does not exist.</summary>
    /// <param name="key">The aggregate's key.</param>
    TState? Find(object key);

    /// <summary>
    /// Gets the states of several aggregates in one step. If one does not exist, the command is rejected with <c>not-found</c>.
    /// </summary>
    /// <returns>One state for each key, in the same order.</returns>
    IReadOnlyList<TState> GetMany<TKey>(IEnumerable<TKey> keys) where TKey : notnull;

    /// <summary>Gets the states of several aggregates in one step, with null for each aggregate that does not exist.</summary>
    /// <returns>One state or null for each key, in the same order.</returns>
    IReadOnlyList<TState?> FindMany<TKey>(IEnumerable<TKey> keys) where TKey : notnull;
}
