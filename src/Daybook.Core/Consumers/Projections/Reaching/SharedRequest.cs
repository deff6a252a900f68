using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// Serves concurrent callers with one request at a time. A caller only gets the response to a request that began after its call, so those
/// who arrive during a request share the next one. Thread-safe.
/// </summary>
/// <param name="ask">Sends a request for the positions of its callers.</param>
/// <param name="scheduler">Resumes the callers.</param>
internal sealed class SharedRequest<TResponse>(Func<IReadOnlyList<Position>, CancellationToken, Task<TResponse>> ask, Scheduler scheduler)
{
    private readonly Lock _lock = new();
    private readonly AsyncLock _turn = new(scheduler);
    private readonly Signal _ended = new(scheduler);
    private Batch? _next;

    /// <summary>For requests that wait for something: after how long the next one begins anyway. Null for never.</summary>
    public (TimeSpan After, TimeProvider Time)? Overlap { get; init; }

    /// <summary>The first caller of a batch sends its request. If that caller gives up, the second sends it again.</summary>
    public async ValueTask<TResponse> AskAsync(IReadOnlyList<Position> positions, CancellationToken cancellationToken)
    {
        Batch batch;
        lock (_lock)
        {
            batch = _next ??= new Batch();
            batch.Positions.AddRange(positions);
        }
        while (true)
        {
            var (response, isSender) = await TakeTurnAsync(batch, cancellationToken).ConfigureAwait(false);
            if (isSender)
            {
                await ((Task)response).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                _ended.Raise();
            }
            else
            {
                await _ended.WaitForAsync(() => response.IsCompleted, cancellationToken).ConfigureAwait(false);
            }
            if (isSender || !response.IsCanceled)
                return await response.ConfigureAwait(false);
        }
    }

    [Unsupervised("Each caller of the batch awaits the response.")]
    private async ValueTask<(Task<TResponse> Response, bool IsSender)> TakeTurnAsync(Batch batch, CancellationToken cancellationToken)
    {
        using var turn = await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (batch.Response is { IsCanceled: false } sent)
            return (sent, false);
        lock (_lock)
            _next = _next == batch ? null : _next;
        batch.Response = ask(batch.Positions, cancellationToken).WaitAsync(cancellationToken);
        Task open = Overlap is var (after, time) ? batch.Response.WaitAsync(after, time, CancellationToken.None) : batch.Response;
        await open.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return (batch.Response, true);
    }

    private sealed class Batch
    {
        public List<Position> Positions { get; } = [];

        public Task<TResponse>? Response { get; set; }
    }
}
