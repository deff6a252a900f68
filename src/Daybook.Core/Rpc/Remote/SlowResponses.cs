using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;

namespace Daybook.Core.Rpc;

/// <summary>
/// Work for other processes that may take longer than one attempt of their request. All attempts carry the same ticket and wait for the
/// same work, each for less than a second. Work that nobody asks for any more is cancelled.
/// </summary>
internal sealed class SlowResponses(TimeProvider time)
{
    /// <summary>Longer than a long poll, so that an idle feed needs one attempt for each.</summary>
    public static readonly TimeSpan Attempt = TimeSpan.FromSeconds(0.75);

    /// <summary>Work and its response are given up this long after the last attempt began.</summary>
    public static readonly TimeSpan Abandoned = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<Guid, Work> _running = new();

    /// <summary>Starts the work of a ticket, or joins it.</summary>
    /// <param name="ticket">Identifies one request of one caller.</param>
    /// <param name="start">Does the work. It returns errors as answers, whose first byte is not zero, and never throws.</param>
    /// <returns>The response; null while the work continues.</returns>
    public async ValueTask<byte[]?> PollAsync(Guid ticket, Func<CancellationToken, Task<byte[]>> start)
    {
        var work = _running.GetOrAdd(ticket, _ => Begin(ticket, start));
        var answer = work.Join();
        await ((Task)answer).WaitAsync(Attempt, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!answer.IsCompleted)
            return null;

        // A slow response is kept, because the caller of this attempt may have timed out. After an error, the next attempt starts again.
        var bytes = await answer.ConfigureAwait(false);
        if (work.Attempts == 1 || bytes[0] != 0)
            work.End();
        return bytes;
    }

    private Work Begin(Guid ticket, Func<CancellationToken, Task<byte[]>> start)
    {
        var work = new Work(start, time);
        work.Ended.Register(() => _running.TryRemove(KeyValuePair.Create(ticket, work)));
        return work;
    }

    [SuppressMessage("Design", "CA1001", Justification = "The source is always cancelled, which releases its timer.")]
    private sealed class Work
    {
        private readonly CancellationTokenSource _ended;
        private readonly Lazy<Task<byte[]>> _answer;
        private int _attempts;

        public Work(Func<CancellationToken, Task<byte[]>> start, TimeProvider time)
        {
            _ended = new CancellationTokenSource(Abandoned, time);
            _answer = new Lazy<Task<byte[]>>(() => start(Ended));
        }

        public CancellationToken Ended => _ended.Token;

        public int Attempts => Volatile.Read(ref _attempts);

        public Task<byte[]> Join()
        {
            if (Interlocked.Increment(ref _attempts) > 1)
                _ended.CancelAfter(Abandoned);
            return _answer.Value;
        }

        public void End() => _ended.Cancel();
    }
}
