using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>Learns what became of snapshots that another shape or fold of their state has written, and which are too far back.
/// Is called on many threads.</summary>
internal interface IOutdatedSnapshots
{
    /// <summary>The current state of a stream was folded from its events instead.</summary>
    void Refolded(string stream, StreamView view, AggregateModel model, long fingerprint);

    /// <summary>The current state of a stream was loaded at a cost that a new snapshot would save.</summary>
    void Costly(string stream, StreamView view, AggregateModel model, LoadCost cost);

    /// <summary>The snapshot was used, because folding the events before it failed.</summary>
    void Kept(string stream, AggregateModel model, long fingerprint, DaybookException why);
}
