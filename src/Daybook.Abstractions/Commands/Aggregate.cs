namespace Daybook;

/// <summary>The result of reading an aggregate: its state after <paramref name="Version"/> events.</summary>
/// <param name="Stream">The aggregate's stream.</param>
/// <param name="Version">The number of events applied to the state.</param>
/// <param name="State">The state, or null if the stream has no events.</param>
/// <typeparam name="TState">The state type.</typeparam>
public sealed record Aggregate<TState>(StreamId Stream, StreamVersion Version, TState? State)
    where TState : class;
