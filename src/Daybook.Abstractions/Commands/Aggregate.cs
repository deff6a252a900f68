namespace Daybook;

/// <summary>The result of reading an aggregate: its state, and the number of events that produced that state.</summary>
/// <param name="Stream">The id of the stream that holds the aggregate's events, such as <c>account/alice</c>.</param>
/// <param name="Version">The number of events applied to the state.</param>
/// <param name="State">The state, or null if the stream has no events.</param>
/// <typeparam name="TState">The state type.</typeparam>
public sealed record Aggregate<TState>(StreamId Stream, StreamVersion Version, TState? State)
    where TState : class;
