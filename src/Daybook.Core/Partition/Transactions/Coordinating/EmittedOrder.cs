using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>Finds the <see cref="EventRanks"/> of a decision. It allocates nothing if readers get the emitted order without them.</summary>
internal sealed class EmittedOrder
{
    /// <summary>Half of the transfers within a partition have these ranks. Nothing changes the array.</summary>
    private static readonly int[] s_swapped = [1, 0];

    private readonly List<(int First, int Count)> _writes = [];
    private readonly List<int> _ranks = [];
    private readonly List<int> _selected = [];
    private int _last;
    private bool _differs;

    /// <summary>Begins with a decision. Its writes and its routed events are both in the order of the targets.</summary>
    public void Begin(List<StreamWrite> writes, IReadOnlyList<RoutedEvent> routed, ReadOnlySpan<Target> targets)
    {
        _writes.Clear();
        _ranks.Clear();
        (_last, _differs) = (0, false);
        var next = 0;
        foreach (var write in writes)
        {
            _writes.Add((_ranks.Count, write.Events.Count));
            for (var i = 0; i < write.Events.Count; i++)
                _ranks.Add(next < routed.Count && targets[routed[next].Target].Stream == write.Stream ? routed[next++].Order : -1);
        }
    }

    /// <summary>Takes the write that a reader would get next without ranks. The events that constraints add fit anywhere.</summary>
    public void Add(int write)
    {
        for (var (i, left) = _writes[write]; left > 0; i++, left--)
        {
            _differs |= _ranks[i] >= 0 && _ranks[i] < _last;
            _last = _ranks[i] = _ranks[i] < 0 ? _last : _ranks[i];
        }
    }

    /// <summary>The ranks for a record with some of the writes; null if the command needs none.</summary>
    public int[]? RanksOf(ReadOnlySpan<(int Place, int Write)> record)
    {
        if (!_differs)
            return null;
        _selected.Clear();
        foreach (var (_, write) in record)
        {
            for (var (i, left) = _writes[write]; left > 0; i++, left--)
                _selected.Add(_ranks[i]);
        }
        return _selected is [1, 0] ? s_swapped : [.. _selected];
    }
}
