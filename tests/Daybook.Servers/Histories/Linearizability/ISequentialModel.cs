namespace Daybook.Servers.Histories.Linearizability;

/// <summary>
/// A simple, single-threaded reference implementation of the system under test. <see cref="LinearizabilityChecker"/> compares the results
/// of concurrent calls against it.
/// </summary>
/// <remarks>An implementation must be deterministic and free of side effects, and its states and results must compare by value.</remarks>
/// <typeparam name="TState">The state of one key; immutable.</typeparam>
/// <typeparam name="TCall">The request type.</typeparam>
/// <typeparam name="TReturn">The response type.</typeparam>
public interface ISequentialModel<TState, TCall, TReturn>
{
    /// <summary>The state that each object under test starts in, such as 0 for a counter.</summary>
    TState Initial { get; }

    /// <summary>Returns the key of the object under test that a request reads or changes, such as an account id.</summary>
    /// <remarks>Keys are checked independently, which is sound because linearizability is local.</remarks>
    string KeyOf(TCall call);

    /// <summary>
    /// Computes what a correct system would do with a request in the given state. Returns the expected new state and response.
    /// </summary>
    (TState Next, TReturn Return) Apply(TState state, TCall call);
}
