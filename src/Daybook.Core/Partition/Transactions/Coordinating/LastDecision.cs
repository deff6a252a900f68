using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// What a member has written, and from which states. A widened batch is decided again, and a pure handler that would get the very same
/// states need not be called. The usual case is a new aggregate that was correctly guessed to be absent.
/// </summary>
internal sealed class LastDecision
{
    private readonly List<StreamState> _states = [];
    private Target[]? _targets;

    public List<StreamWrite> Writes { get; } = [];

    /// <summary>Its events with their emitted order; empty if no decision is kept.</summary>
    public List<RoutedEvent> Routed { get; } = [];

    /// <summary>The time differs between rounds, and sealed values depend on keys that may be erased meanwhile.</summary>
    public static bool Suits(WriteRequest request) =>
        request is { HasLookups: true, Binding.TakesContext: false, First.Model.Codec.Transforms: false };

    /// <summary>A fold may have put the time into a state.</summary>
    public static bool Suits(List<StreamWrite> writes) => !writes.Exists(static write => write.Model is { NeedsMetadata: true });

    /// <summary>Keeps a decision. The targets that have no state were guessed to be absent.</summary>
    public void Keep(Target[] targets, ReadOnlySpan<StreamState> states, List<StreamWrite> writes, IReadOnlyList<RoutedEvent> routed)
    {
        _targets = targets;
        _states.AddRange(states);
        Writes.AddRange(writes);
        Routed.AddRange(routed);
    }

    public bool HoldsFor(Target[] targets, ReadOnlySpan<StreamState> states)
    {
        for (var i = 0; targets == _targets && i < states.Length; i++)
        {
            var seen = i < _states.Count ? _states[i] : default;
            if (seen.Version != states[i].Version || !ReferenceEquals(seen.State, states[i].State))
                return false;
        }
        return targets == _targets;
    }

    public void Clear()
    {
        _targets = null;
        _states.Clear();
        Writes.Clear();
        Routed.Clear();
    }
}
