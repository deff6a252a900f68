namespace Daybook.Core.Features;

/// <summary>What is ahead in each lane, while a pass visits the rows in order.</summary>
internal sealed class LaneOrder
{
    /// <summary>Keeps one busy aggregate or one large transaction from taking all the room.</summary>
    private const int MostPerLane = 256;

    private readonly HashSet<ulong> _blocked = [];
    private readonly Dictionary<ulong, Lane> _busy = [];

    public bool IsBlocked(ulong[] lanes) => _blocked.Overlaps(lanes);

    public bool IsFull(ulong[] lanes) => Array.Exists(lanes, lane => _busy.GetValueOrDefault(lane)?.Length >= MostPerLane);

    /// <summary>Notes a row that stays in the table, so that later rows of its lanes stay too.</summary>
    public void Block(ulong[] lanes) => _blocked.UnionWith(lanes);

    /// <summary>Notes a row in flight. It may have started before an earlier row committed, so it does not stand for those.</summary>
    public void Add(ulong[] lanes, Task<RowResult> sending)
    {
        foreach (var name in lanes)
        {
            var lane = _busy.GetValueOrDefault(name) ?? (_busy[name] = new());
            lane.Last.Add(sending);
            lane.Length++;
        }
    }

    /// <summary>Removes and returns what a new row must wait for. The caller adds that row in their place.</summary>
    public List<Task<RowResult>> TakeLast(ulong[] lanes)
    {
        var ahead = new List<Task<RowResult>>();
        foreach (var name in lanes)
        {
            if (!_busy.TryGetValue(name, out var lane))
                continue;
            ahead.AddRange(lane.Last);
            lane.Last.Clear();
        }
        return ahead;
    }

    private sealed class Lane
    {
        public List<Task<RowResult>> Last { get; } = [];

        public int Length { get; set; }
    }
}
