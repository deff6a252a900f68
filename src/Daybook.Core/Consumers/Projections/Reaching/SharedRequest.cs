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
    private Batch? _next;

    /// <summary>The first caller of a batch sends its request. If that caller gives up, the second sends it again.</summary>
    [Unsupervised("Each caller of the batch awaits the response.")]
    public async ValueTask<TResponse> AskAsync(IReadOnlyList<Position> positions, CancellationToken cancellationToken)
    {
        Batch batch;
        lock (_lock)
        {
            batch = _next ??= new Batch();
            batch.Positions.AddRange(positions);
        }
        using var turn = await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (batch.Response is null or { IsCanceled: true })
        {
            lock (_lock)
                _next = _next == batch ? null : _next;
            batch.Response = ask(batch.Positions, cancellationToken).WaitAsync(cancellationToken);
        }
        return await batch.Response.ConfigureAwait(false);
    }

    private sealed class Batch
    {
        public List<Position> Positions { get; } = [];

        public Task<TResponse>? Response { get; set; }
    }
}
