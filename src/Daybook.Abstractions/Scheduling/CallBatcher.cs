namespace Daybook.Scheduling;

/// <summary>
/// Serves the calls that wait at the same time with one request to a store, as a group commit does. No timer is involved: a batch starts
/// as soon as the scheduler has run its other work. A batch always starts after its calls were made. Thread-safe.
/// </summary>
/// <param name="scheduler">Runs the batches, and what their callers do next.</param>
/// <param name="mostCalls">How many calls a batch may have.</param>
/// <param name="mostBatches">How many batches may be in flight.</param>
/// <param name="run">Settles every call of a batch. If it throws, those that are left fail with its exception. Its token is cancelled
/// when all callers have cancelled theirs.</param>
[Unsupervised("Each caller gets its result or error.")]
internal sealed class CallBatcher<TRequest, TResult>(
    Scheduler scheduler, int mostCalls, int mostBatches, Func<List<BatchedCall<TRequest, TResult>>, CancellationToken, Task> run)
    : IThreadPoolWorkItem
{
    private readonly Lock _lock = new();
    private readonly Queue<BatchedCall<TRequest, TResult>> _waiting = [];
    private int _batches;
    private bool _isQueued;
    private bool _isInBurst;

    /// <summary>Waits for the result of a request. Cancelling ends only this call.</summary>
    public async Task<TResult> CallAsync(TRequest request, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var call = new BatchedCall<TRequest, TResult>(request, scheduler, cancellationToken);
        using var cancelling = cancellationToken.UnsafeRegister(
            static (call, token) => ((Promise<TResult>)call!).TrySetException(new OperationCanceledException(token)), call);
        var isDeferred = CallBurst.TryDefer(EndBurst);
        lock (_lock)
        {
            _waiting.Enqueue(call);
            _isInBurst |= isDeferred;
        }
        if (!isDeferred)
            Dispatch();
        return await call.Task.ConfigureAwait(false);
    }

    void IThreadPoolWorkItem.Execute() => _ = RunNextAsync();

    private void EndBurst()
    {
        lock (_lock)
            _isInBurst = false;
        Dispatch();
    }

    /// <summary>During a burst it leaves the calls to the end of that, also when a batch has just finished.</summary>
    private void Dispatch()
    {
        lock (_lock)
        {
            if (_isQueued || _isInBurst || _batches == mostBatches || _waiting.Count == 0)
                return;
            (_isQueued, _batches) = (true, _batches + 1);
        }
        scheduler.QueueWhenIdle(this);
    }

    private async Task RunNextAsync()
    {
        var batch = Take();
        Dispatch();
        try
        {
            if (batch.Count > 0)
                await RunAsync(batch).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            batch.ForEach(call => call.Fail(e));
        }
        lock (_lock)
            _batches--;
        Dispatch();
    }

    private List<BatchedCall<TRequest, TResult>> Take()
    {
        lock (_lock)
        {
            _isQueued = false;
            var batch = new List<BatchedCall<TRequest, TResult>>(Math.Min(_waiting.Count, mostCalls));
            while (batch.Count < mostCalls && _waiting.TryDequeue(out var call))
            {
                if (!call.IsSettled)
                    batch.Add(call);
            }
            return batch;
        }
    }

    private async Task RunAsync(List<BatchedCall<TRequest, TResult>> batch)
    {
        using var abandoned = new CancellationTokenSource();
        var left = batch.Count;
        var watches = batch.ConvertAll(call => call.Token.UnsafeRegister(Leave, null));
        try
        {
            await run(batch, abandoned.Token).ConfigureAwait(false);
        }
        finally
        {
            watches.ForEach(static watch => watch.Dispose());
        }

        void Leave(object? state)
        {
            if (Interlocked.Decrement(ref left) == 0)
                abandoned.Cancel();
        }
    }
}

/// <summary>One call to a <see cref="CallBatcher{TRequest, TResult}"/>.</summary>
internal sealed class BatchedCall<TRequest, TResult>(TRequest request, Scheduler scheduler, CancellationToken token)
    : Promise<TResult>(scheduler)
{
    public TRequest Request => request;

    /// <summary>The caller's token.</summary>
    public CancellationToken Token => token;

    /// <summary>Fails the call, or cancels it if its caller has asked for that.</summary>
    public void Fail(Exception error) => TrySetException(token.IsCancellationRequested ? new OperationCanceledException(token) : error);
}
