using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>
/// How many commands a process may have in flight for a partition. The number doubles with each round trip while responses are fast, and
/// shrinks while none is. A response is fast unless it takes a twentieth of the request timeout longer than the fastest has taken.
/// </summary>
/// <remarks>Commands that a fast one has overtaken do not count. They wait for something that the others do not need, such as a lock.
/// </remarks>
internal sealed class WindowSize(TimeSpan timeout)
{
    private const int Initial = 16;
    private const int Least = 2;

    private readonly TimeSpan _tolerance = timeout / 20;
    private TimeSpan _fastest = timeout / 10;
    private Instant _lastFast;
    private Instant _lastDecrease;
    private int _limit = Initial;
    private int _overtaken;
    private int _sent;
    private int _finished;

    public int Limit => Volatile.Read(ref _limit);

    /// <summary>How many more commands may be sent; negative if too many are in flight.</summary>
    public int Room => Limit + Volatile.Read(ref _overtaken) - InFlight;

    private int InFlight => unchecked(Volatile.Read(ref _sent) - Volatile.Read(ref _finished));

    /// <summary>Counts a command as sent. Any thread may call it.</summary>
    /// <returns>Its number, which wraps around.</returns>
    public int Send() => Interlocked.Increment(ref _sent);

    /// <summary>Counts a command as finished. Any thread may call it; an update that is lost to a race does no harm.</summary>
    /// <returns>False if it was fast, in a window with plenty of room, so that <see cref="Adjust"/> has nothing to do.</returns>
    public bool Finish(TimeSpan latency, bool isAnswered, Instant now)
    {
        Interlocked.Increment(ref _finished);
        if (isAnswered && latency < _fastest)
            _fastest = latency;
        if (latency > _fastest + _tolerance)
            return true;
        if (isAnswered)
            _lastFast = now;
        return _overtaken > 0 || InFlight >= _limit / 2;
    }

    /// <summary>Learns from a finished command, and from whether others want its place. One thread at a time may call it.</summary>
    public void Adjust(int number, TimeSpan latency, bool isAnswered, bool isWanted, Instant now)
    {
        if (latency > _fastest + _tolerance)
        {
            _overtaken = Math.Max(0, _overtaken - 1);
            if (now.Since(_lastDecrease).Duration() >= latency && now.Since(_lastFast).Duration() > _tolerance)
                Decrease(latency, isAnswered, now);
        }
        else if (isAnswered)
        {
            _overtaken = Math.Max(0, InFlight - unchecked(_sent - number));
            if (isWanted || InFlight - _overtaken >= _limit / 2)
                _limit++;
        }
    }

    /// <summary>Aims at the size that would have been fast. If even the smallest window is slow once its backlog is gone, the cause is not
    /// this process's load, and more latency counts as normal.</summary>
    private void Decrease(TimeSpan latency, bool isAnswered, Instant now)
    {
        var share = Math.Min(0.75, (_fastest + _tolerance) / latency);
        if (_limit == Least && InFlight <= 2 * Least && isAnswered)
            _fastest = latency < timeout / 4 ? latency : timeout / 4;
        (_limit, _overtaken, _lastDecrease) = (Math.Max(Least, (int)(Math.Min(_limit, InFlight + 1) * share)), 0, now);
    }
}
