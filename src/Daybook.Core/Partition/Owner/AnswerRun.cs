using Daybook.Core.Common;
using Daybook.Scheduling;

namespace Daybook.Core.Partition;

/// <summary>
/// Answers clients on threads of the scheduler, several at a time. Before a thread lets a client go on, it asks for another to take the
/// rest, so a client that blocks holds up nobody but itself.
/// </summary>
internal sealed class AnswerRun : IThreadPoolWorkItem
{
    private readonly Scheduler _scheduler;
    private readonly Reply[] _replies;
    private readonly int _count;
    private int _next;
    private int _done;

    private AnswerRun(Scheduler scheduler, ReadOnlySpan<Reply> replies)
    {
        (_scheduler, _count) = (scheduler, replies.Length);
        _replies = BufferPool<Reply>.Instance.Rent(replies.Length);
        replies.CopyTo(_replies);
    }

    /// <summary>Answers all requests.</summary>
    public static void Start(Scheduler scheduler, ReadOnlySpan<Reply> replies)
    {
        if (replies.Length > 0)
            scheduler.Queue(new AnswerRun(scheduler, replies));
    }

    /// <summary>Answers one request.</summary>
    public static void Start(Scheduler scheduler, Reply reply) => Start(scheduler, [reply]);

    public void Execute()
    {
        if (Volatile.Read(ref _next) < _count - 1)
            _scheduler.Queue(this, preferLocal: true);
        var taken = 0;
        for (int i; (i = Interlocked.Increment(ref _next) - 1) < _count; taken++)
        {
            var reply = _replies[i];
            CacheHint.Prefetch(_replies[Math.Min(i + 2, _count - 1)].Request); // usually in the cache of another core
            _replies[i] = default;
            reply.Deliver();
        }
        if (taken > 0 && Interlocked.Add(ref _done, taken) == _count)
            BufferPool<Reply>.Instance.Return(_replies); // the last one: no thread reads here any more
    }
}
