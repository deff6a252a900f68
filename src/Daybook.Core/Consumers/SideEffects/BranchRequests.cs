using Daybook.Core.Rpc;
using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>The coordinators' requests to one partition of a reaction that runs by command. Its runner serves them while it waits for
/// others. If it has no event to wait with, it passes the transaction's commit, which also answers the request. Thread-safe.</summary>
internal sealed class BranchRequests(EffectRun run, CommitSearch search)
{
    private readonly Lock _lock = new();
    private readonly List<BranchRequest> _open = [];
    private Promise<bool>? _arrival;

    /// <summary>The oldest request without an answer; null if there is none.</summary>
    public BranchRequest? First
    {
        get
        {
            lock (_lock)
                return _open.Count > 0 ? _open[0] : null;
        }
    }

    /// <summary>Completes when there is a request. Only the runner waits for it.</summary>
    public Task Arrival
    {
        get
        {
            lock (_lock)
            {
                _arrival = new Promise<bool>(run.Context.Scheduler);
                return _open.Count > 0 ? Task.CompletedTask : _arrival.Task;
            }
        }
    }

    /// <inheritdoc cref="BranchRpc"/>
    public async ValueTask<int?> AnswerAsync(BranchCall call, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, run.Ending);
        try
        {
            var commits = await search.FindAsync(call, either.Token).ConfigureAwait(false);
            return commits.Length == 0 ? null : await WaitAsync(new(commits, call.BelowRank), either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw EffectTurns.NotRunning(call.Reaction, run.Feed.Partition);
        }
    }

    public void Complete(BranchRequest request, int? nextRank)
    {
        lock (_lock)
        {
            request.NextRank = nextRank;
            _open.Remove(request);
        }
        run.Wake();
    }

    private async ValueTask<int?> WaitAsync(BranchRequest request, CancellationToken cancellationToken)
    {
        Promise<bool>? arrival;
        lock (_lock)
        {
            _open.Add(request);
            arrival = _arrival;
        }
        arrival?.TrySetResult(true);
        try
        {
            await run.WaitForAsync(() => !IsOpen(request) || run.Progress.Checkpoint > request.Commit, cancellationToken)
                .ConfigureAwait(false);
            lock (_lock)
                return request.NextRank;
        }
        finally
        {
            lock (_lock)
                _open.Remove(request);
        }
    }

    private bool IsOpen(BranchRequest request)
    {
        lock (_lock)
            return _open.Contains(request);
    }
}

/// <summary>A <see cref="BranchCall"/> whose commit was found.</summary>
internal sealed class BranchRequest(JournalOffset[] commits, int belowRank)
{
    public JournalOffset Commit => commits[^1];

    /// <summary>The commits before it that may belong to the same batch, and so share its streams.</summary>
    public IEnumerable<JournalOffset> Earlier => commits.SkipLast(1);

    public int BelowRank => belowRank;

    public int? NextRank { get; set; }
}
