using Daybook.Core.Rpc;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook;

/// <summary>
/// Joins the waits of this process for one projection, so that its lead gets a request for each round instead of one for each reply.
/// Waits that begin while a request is open leave with the next one. Every response ends at least one wait. Thread-safe.
/// </summary>
/// <param name="projection">The projection, with the version that the callers read.</param>
/// <param name="lead">Its lead partition.</param>
/// <param name="ask">Sends a <see cref="SharedWaitRpc"/> for some outcomes.</param>
/// <param name="scheduler">Resumes the callers.</param>
/// <param name="time">A clock that runs.</param>
internal sealed class SharedWaits(
    ProjectionId projection, PartitionId lead, Func<Position[], CancellationToken, ValueTask<bool[]>> ask, Scheduler scheduler,
    TimeProvider time)
{
    /// <summary>After this time, queued waits get a request of their own. The open ones may be for commands that are held up.</summary>
    public static readonly TimeSpan LongestQueuing = TimeSpan.FromMilliseconds(50);

    private const int MostInRequest = 8192;

    private static readonly TimeSpan s_pauseAfterDecline = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly List<Waiter> _queued = [];
    private ITimer? _timer;
    private int _senders;
    private long? _declinedAt;

    public bool IsFor(ProjectionId asked, PartitionId at) => asked == projection && at == lead;

    /// <summary>Waits until readers see all events of a command.</summary>
    /// <returns>False if the caller must ask alone, which also gives the right error after a failure.</returns>
    public async ValueTask<bool> TryWaitAsync(Position outcome, CancellationToken cancellationToken)
    {
        var waiter = new Waiter(outcome, scheduler);
        bool isFirst;
        lock (_lock)
        {
            if (_declinedAt is { } declinedAt && time.GetElapsedTime(declinedAt) < s_pauseAfterDecline)
                return false;
            _queued.Add(waiter);
            isFirst = _senders == 0;
            if (isFirst)
                _senders++;
            else
                SetTimer();
        }
        if (isFirst)
            StartSender();
        using var cancelling = cancellationToken.UnsafeRegister((_, token) => Abandon(waiter, token), null);
        return await waiter.Task.ConfigureAwait(false);
    }

    private void SetTimer() =>
        _timer ??= time.CreateTimer(static self => ((SharedWaits)self!).AddSender(), this, LongestQueuing, Timeout.InfiniteTimeSpan);

    private void AddSender()
    {
        lock (_lock)
            _senders++;
        StartSender();
    }

    [Unsupervised("It ends with the last wait, and passes every failure to the callers.")]
    private void StartSender()
    {
        using var flow = ExecutionContext.SuppressFlow(); // it outlives the caller that starts it
        _ = SendAsync();
    }

    private async Task SendAsync()
    {
        await scheduler.YieldAsync().ConfigureAwait(false);
        while (TakeQueued() is { } request)
            Settle(request, await AskAsync(request).ConfigureAwait(false));
    }

    /// <returns>Null if nobody is queued, which ends the sender.</returns>
    private Request? TakeQueued()
    {
        lock (_lock)
        {
            _timer?.Dispose();
            _timer = null;
            _queued.RemoveAll(static waiter => waiter.IsAbandoned);
            if (_queued.Count == 0)
            {
                _senders--;
                return null;
            }
            var request = new Request(_queued[..Math.Min(_queued.Count, MostInRequest)]);
            _queued.RemoveRange(0, request.Waiters.Count);
            foreach (var waiter in request.Waiters)
                waiter.Request = request;
            if (_queued.Count > 0)
                SetTimer();
            return request;
        }
    }

    /// <returns>Empty if the lead has declined, or the request has failed.</returns>
    private async ValueTask<bool[]> AskAsync(Request request)
    {
        try
        {
            return await ask([.. request.Waiters.Select(static waiter => waiter.Outcome)], request.Unwanted.Token).ConfigureAwait(false);
        }
        catch (Exception)
        {
            return [];
        }
    }

    private void Settle(Request request, bool[] areShown)
    {
        var isDeclined = !areShown.Contains(true);
        lock (_lock)
        {
            if (isDeclined && request.Wanted > 0)
                _declinedAt = time.GetTimestamp();
            foreach (var waiter in request.Waiters)
                waiter.Request = null;
            if (!isDeclined)
                _queued.InsertRange(0, request.Waiters.Where((_, index) => !areShown[index]));
        }
        foreach (var (index, waiter) in request.Waiters.Index())
        {
            if (isDeclined || areShown[index])
                waiter.TrySetResult(!isDeclined);
        }
    }

    /// <summary>A request that nobody waits for is cancelled. Otherwise it would be repeated for as long as the build is stuck.</summary>
    private void Abandon(Waiter waiter, CancellationToken token)
    {
        Request? unwanted;
        lock (_lock)
        {
            waiter.IsAbandoned = true;
            unwanted = waiter.Request is { } request && --request.Wanted == 0 ? request : null;
        }
        waiter.TrySetException(new OperationCanceledException(token));
        if (unwanted is not null)
            scheduler.Interrupt(unwanted.Unwanted);
    }

    private sealed class Waiter(Position outcome, Scheduler scheduler) : Promise<bool>(scheduler)
    {
        public Position Outcome => outcome;

        /// <summary>Null while it is queued.</summary>
        public Request? Request { get; set; }

        public bool IsAbandoned { get; set; }
    }

    private sealed class Request(List<Waiter> waiters)
    {
        public List<Waiter> Waiters => waiters;

        /// <summary>How many of the callers still wait.</summary>
        public int Wanted { get; set; } = waiters.Count;

        /// <summary>It has no timer, so it needs no disposal.</summary>
        public CancellationTokenSource Unwanted { get; } = new();
    }
}
