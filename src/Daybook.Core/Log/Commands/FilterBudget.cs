namespace Daybook.Core.Log;

/// <summary>The memory for filters that the partitions of a book share in one process. Safe for many threads.</summary>
/// <param name="bytes">The budget.</param>
/// <param name="within">A budget that it shares with other filters.</param>
internal sealed class FilterBudget(long bytes, FilterBudget? within = null)
{
    private long _limit = bytes;
    private long _wanted;

    private event Action? Shortage;

    public long Limit
    {
        get => Volatile.Read(ref _limit);
        set => Volatile.Write(ref _limit, value);
    }

    /// <summary>What the filters take once they are loaded.</summary>
    public long Bytes => Math.Min(Volatile.Read(ref _wanted), Limit);

    public bool IsExceeded => Volatile.Read(ref _wanted) > Limit || within?.IsExceeded == true;

    public bool HasRoomFor(long more) => Volatile.Read(ref _wanted) + more <= Limit && within?.HasRoomFor(more) != false;

    /// <summary>Registers a borrower. It is called to return its memory before any claim is cut.</summary>
    public void OnShortage(Action giveBack)
    {
        Shortage += giveBack;
        within?.OnShortage(giveBack);
    }

    /// <summary>Takes memory that no claim needs, or returns it if the number is negative.</summary>
    public void Borrow(long spare)
    {
        Interlocked.Add(ref _wanted, spare);
        within?.Borrow(spare);
    }

    /// <summary>Changes what a partition asks for.</summary>
    /// <returns>What it may use: all of it, or the same fraction as every other partition.</returns>
    public long Claim(long before, long wanted)
    {
        var limit = Limit;
        if (Interlocked.Add(ref _wanted, wanted - before) > limit)
            Shortage?.Invoke();
        var all = Volatile.Read(ref _wanted);
        return Math.Min(all <= limit ? wanted : (long)((Int128)wanted * limit / all), within?.Claim(before, wanted) ?? wanted);
    }
}
