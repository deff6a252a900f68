namespace Daybook.Testing.Histories.Linearizability;

/// <summary>
/// Describes how a correct object behaves when it is called one call at a time, so that <see cref="LinearizabilityChecker"/> can verify
/// recorded concurrent calls.
/// </summary>
/// <remarks>An implementation must be deterministic and free of side effects, and its states and results must compare by value.</remarks>
/// <typeparam name="TState">The state of one key; immutable.</typeparam>
/// <typeparam name="TCall">The request type.</typeparam>
/// <typeparam name="TReturn">The response type.</typeparam>
public interface ISequentialModel<TState, TCall, TReturn>
{
    /// <summary>The state of each object before any call is made to it.</summary>
    TState Initial { get; }

    /// <summary>Returns the key of the object that a call targets.</summary>
    /// <remarks>Keys are checked independently, which is sound because linearizability is local.</remarks>
    string KeyOf(TCall call);

    /// <summary>Applies a call to a state, and returns the new state and the call's result.</summary>
    (TState Next, TReturn Return) Apply(TState state, TCall call);
}
