using System.Runtime.InteropServices;
using Daybook.Scheduling;

namespace Daybook.Core.Partition;

/// <summary>Which bound of an <see cref="AdmissionLimit"/> a request counts against.</summary>
internal enum RequestClass
{
    /// <summary>A poll, a wait, a lookup or a survey. Their number grows with the partitions and the consumers, even in an idle book, so
    /// they never take the place of a command. This is the default for a new kind of request.</summary>
    Engine,

    /// <summary>A command, or a read of aggregates or streams. <see cref="DaybookOptions.MaxRequestsInFlight"/> limits these.</summary>
    Application,
}

/// <summary>Bounds the requests under way: beyond the limit they are refused immediately instead of piling up.
/// Lets them end before the book does.</summary>
/// <param name="limit">Bounds the application's requests.</param>
/// <param name="scheduler">Ends the wait for the last request.</param>
/// <param name="time">Limits that wait.</param>
internal sealed class AdmissionLimit(int limit, Scheduler scheduler, TimeProvider time)
{
    private const int LeastEngineLimit = 100_000;

    /// <summary>Leaves room for far more consumers than a process runs, each with a poll for every partition.</summary>
    private const int EngineRequestsPerPartition = 100;

    private readonly Promise<bool> _empty = new(scheduler);
    private Counters _inside;
    private volatile bool _closed;

    /// <summary>Bounds the engine's requests, which would otherwise pile up behind a partition that does not respond.</summary>
    public int EngineLimit { get; init; } = LeastEngineLimit;

    /// <summary>The requests of both classes.</summary>
    public int Count => Volatile.Read(ref _inside.Application) + Volatile.Read(ref _inside.Engine);

    /// <summary>Whether no request is in flight.</summary>
    public bool IsEmpty => Count == 0;

    public static AdmissionLimit For(DaybookOptions options, Scheduler scheduler, TimeProvider time) =>
        new(options.MaxRequestsInFlight, scheduler, time)
        {
            EngineLimit = Math.Max(options.MaxRequestsInFlight, LeastEngineLimit + (EngineRequestsPerPartition * options.Partitions)),
        };

    /// <exception cref="DaybookException"><see cref="ErrorCode.Overloaded"/>, or <see cref="ErrorCode.Closed"/>.</exception>
    public void Enter(RequestClass kind)
    {
        var most = kind == RequestClass.Application ? limit : EngineLimit;
        if (Interlocked.Increment(ref CounterOf(kind)) <= most && !_closed)
            return;
        Leave(kind);
        if (_closed)
            throw new DaybookException(ErrorCode.Closed, "The book is closing; nothing was written.");
        throw new DaybookException(ErrorCode.Overloaded, kind == RequestClass.Application
            ? $"More than {limit} requests are in flight (option {nameof(DaybookOptions.MaxRequestsInFlight)}); nothing was written."
            : $"More than {most} waits and lookups are in flight; nothing was written.");
    }

    public void Leave(RequestClass kind)
    {
        if (Interlocked.Decrement(ref CounterOf(kind)) == 0 && _closed && IsEmpty)
            _empty.TrySetResult(true);
    }

    /// <summary>Refuses further requests and waits for those under way, for so long at most.</summary>
    public async Task DrainAsync(TimeSpan atMost)
    {
        _closed = true;
        Interlocked.MemoryBarrier(); // a request that leaves after this look sees that it is closed
        if (!IsEmpty)
            await ((Task)_empty.Task).WaitAsync(atMost, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private ref int CounterOf(RequestClass kind) => ref kind == RequestClass.Application ? ref _inside.Application : ref _inside.Engine;

    /// <summary>Alone on their cache line: every request changes one, and all threads read what lies around them.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 128)]
    private struct Counters
    {
        [FieldOffset(60)]
        public int Application;

        [FieldOffset(64)]
        public int Engine;
    }
}
