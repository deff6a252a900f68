namespace Daybook.Core.Log;

/// <summary>
/// The memory for cached states, which the partitions of a book share in one process (docs/design/memory.md#cached-states). A cache that
/// is full asks for another step. It gets what is free, then what others have beyond their equal part, as long as it has less than its
/// own, and then what a much less busy partition has. Safe for many threads.
/// </summary>
internal sealed class StatePool
{
    /// <summary>A cache evicts this much in a millisecond or two.</summary>
    public const long MostStep = 4096 * MemoryShares.BytesPerHead;

    /// <summary>An equal part has at least this many steps.</summary>
    private const int StepsPerPart = 16;

    /// <summary>A partition must be this many times as busy for its size as another to take from it, so that equal ones do not.</summary>
    private const int Advantage = 2;

    /// <summary>An idle partition keeps this fraction of its equal part.</summary>
    private const int IdleFraction = 8;

    private readonly Lock _lock = new();
    private readonly List<StateAllowance> _members = [];
    private long _size;
    private long _part;

    /// <summary>The sum of the members' limits.</summary>
    private long _granted;

    public long Size => Volatile.Read(ref _size);

    /// <summary>How much is granted at a time.</summary>
    public long Step => Math.Min(Volatile.Read(ref _part) / StepsPerPart, MostStep);

    /// <summary>Adds a cache, with a limit of 0.</summary>
    /// <param name="lowered">Is called, on any thread, when its limit was lowered.</param>
    public StateAllowance Join(Action lowered)
    {
        var member = new StateAllowance(this, lowered);
        lock (_lock)
            _members.Add(member);
        return member;
    }

    public void Leave(StateAllowance member)
    {
        lock (_lock)
        {
            if (_members.Remove(member))
                SetLimit(member, 0);
        }
    }

    /// <summary>Changes its size. What is missing afterwards is taken from those that have more than their equal part.</summary>
    /// <param name="part">An equal part.</param>
    /// <param name="partitions">The number of parts.</param>
    public void Resize(long part, int partitions)
    {
        StateAllowance[] lowered;
        lock (_lock)
        {
            Volatile.Write(ref _part, part);
            Volatile.Write(ref _size, part * partitions);
            var missing = _granted - _size;
            lowered = missing > 0 ? [.. _members.Where(member => member.Limit > part)] : [];
            var surplus = lowered.Sum(member => member.Limit - part);
            foreach (var member in lowered)
                SetLimit(member, part + (long)((Int128)(member.Limit - part) * Math.Max(surplus - missing, 0) / surplus));
        }
        Array.ForEach(lowered, member => member.Lowered());
    }

    /// <summary>Raises a member's limit by up to a step.</summary>
    /// <returns>False if it gets nothing.</returns>
    public bool TryGrow(StateAllowance member)
    {
        StateAllowance? donor = null;
        lock (_lock)
        {
            if (!_members.Contains(member))
                return false;
            var bytes = Math.Min(Step, _size - _granted);
            if (bytes <= 0)
            {
                (donor, bytes) = member.Limit < _part ? FromLargest(member) : FromLeastBusy(member);
                if (donor is null || bytes <= 0)
                    return false;
                SetLimit(donor, donor.Limit - bytes);
            }
            SetLimit(member, member.Limit + bytes);
        }
        donor?.Lowered();
        return true;
    }

    private (StateAllowance? Donor, long Bytes) FromLargest(StateAllowance asking)
    {
        var largest = _members.MaxBy(member => member.Limit)!;
        return (largest, Math.Min(Step, Math.Min(largest.Limit - _part, _part - asking.Limit)));
    }

    private (StateAllowance? Donor, long Bytes) FromLeastBusy(StateAllowance asking)
    {
        UpdateHeat();
        var least = _part / IdleFraction;
        var donor = _members.Where(member => member.Limit > least).MinBy(member => member.Heat / member.Limit);
        // A partition may always take its equal part back, so only one that is nearly idle gives any of that.
        var advantage = donor?.Limit > _part ? Advantage : Advantage * Advantage;
        return donor is not null && donor.Heat / donor.Limit * advantage < asking.Heat / asking.Limit
            ? (donor, Math.Min(Step, donor.Limit - least))
            : default;
    }

    /// <summary>Older uses fade as newer ones come, so no clock is needed, and an idle book keeps its caches.</summary>
    private void UpdateHeat()
    {
        var total = 0.0;
        foreach (var member in _members)
            total += member.Heat += member.TakeUses();
        var remembered = _size / MemoryShares.BytesPerHead / 2.0;
        if (total > remembered)
            _members.ForEach(member => member.Heat *= remembered / total);
    }

    private void SetLimit(StateAllowance member, long limit)
    {
        _granted += limit - member.Limit;
        member.Limit = limit;
    }
}
