using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>What a decision does to one stream.</summary>
/// <param name="Stream">The stream.</param>
/// <param name="Model">How its state folds; null for ready-made events, whose state nobody knows.</param>
/// <param name="LastVersion">The version of its last new event.</param>
/// <param name="Events">The events, in order; none when only the journal has them.</param>
/// <param name="State">The state after them, in the form in which it is kept.</param>
/// <param name="StateIsKnown">False when nobody folded the events.</param>
internal readonly record struct StreamWrite(
    StreamId Stream, AggregateModel? Model, long LastVersion, ArraySegment<object> Events, object? State, bool StateIsKnown)
{
    /// <summary>The version of its first new event.</summary>
    public long FirstVersion => LastVersion - Events.Count + 1;

    /// <summary>The same events, for a receiver that does not need the state or folds it itself.</summary>
    public StreamWrite WithoutState() => this with { State = null, StateIsKnown = false };

    /// <summary>A write that a record holds.</summary>
    public static StreamWrite Recorded(StreamId stream, long lastVersion) => new(stream, null, lastVersion, [], null, false);
}
