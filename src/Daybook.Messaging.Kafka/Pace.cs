namespace Daybook.Messaging.Kafka;

/// <summary>
/// How much one partition sends in a transaction, and how long it waits. It outlives a publisher, so that an attempt which was too large
/// for a slow link, a quota or the topic is not repeated unchanged. Both are only hints, so races between publishers are harmless.
/// </summary>
internal sealed class Pace(TimeSpan timeout)
{
    private const long Unlimited = int.MaxValue;
    private const int LongestWait = 8;

    private int _timeouts = 1;

    /// <summary>The configured time for one response.</summary>
    internal TimeSpan Timeout => timeout;

    /// <summary>How long to wait for the next delivery or read.</summary>
    internal TimeSpan Wait => timeout > TimeSpan.Zero ? timeout * _timeouts : timeout;

    /// <summary>The most bytes in a transaction with several messages.</summary>
    internal long Bytes { get; private set; } = Unlimited;

    internal void WaitLonger() => _timeouts = Math.Min(2 * _timeouts, LongestWait);

    internal void NoteCommitted(long bytes, TimeSpan took)
    {
        if (IsSlow(took))
        {
            Bytes = bytes / 2;
            return;
        }
        Bytes = Math.Min(Math.Max(Bytes, bytes) * 5 / 4, Unlimited);
        _timeouts = 1;
    }

    internal void NoteFailed(long bytes, TimeSpan took, bool isRefused)
    {
        if (isRefused || IsSlow(took))
            Bytes = bytes / 2;
        if (IsSlow(took))
            WaitLonger();
    }

    private bool IsSlow(TimeSpan took) => timeout > TimeSpan.Zero && took > timeout / 2;
}
