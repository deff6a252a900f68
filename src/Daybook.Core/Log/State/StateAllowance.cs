namespace Daybook.Core.Log;

/// <summary>What one <see cref="StateCache"/> may use of the <see cref="StatePool"/>. Its partition calls it in its turns; the members that
/// say so belong to the pool, which holds its lock.</summary>
internal sealed class StateAllowance(StatePool pool, Action lowered) : IDisposable
{
    private long _limit;
    private long _uses;
    private long _takenUses;

    /// <summary>How many more requests are denied without asking the pool.</summary>
    private long _pause;

    /// <summary>In bytes. Only the pool sets it.</summary>
    public long Limit
    {
        get => Volatile.Read(ref _limit);
        set => Volatile.Write(ref _limit, value);
    }

    public long PoolSize => pool.Size;

    /// <summary>The recent uses. Only for the pool.</summary>
    public double Heat { get; set; }

    /// <summary>Notes how many requests and messages the partition has handled.</summary>
    public void Count(int uses) => Volatile.Write(ref _uses, _uses + uses);

    /// <summary>Asks for a higher limit. After a denial, the pool is asked again only when a step's worth of states has come.</summary>
    public bool TryGrow()
    {
        if (_pause > 0)
        {
            _pause--;
            return false;
        }
        if (pool.TryGrow(this))
            return true;
        _pause = pool.Step / MemoryShares.BytesPerHead;
        return false;
    }

    /// <summary>The uses since the last call. Only for the pool.</summary>
    public long TakeUses()
    {
        var before = _takenUses;
        _takenUses = Volatile.Read(ref _uses);
        return _takenUses - before;
    }

    /// <summary>Only for the pool, after it has released its lock.</summary>
    public void Lowered() => lowered();

    public void Dispose() => pool.Leave(this);
}
