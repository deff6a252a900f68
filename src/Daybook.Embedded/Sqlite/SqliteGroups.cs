using Daybook.Scheduling;

namespace Daybook.Embedded.Sqlite;

/// <summary>
/// Work that is done in groups, one group at a time: the first caller does the work of all that wait. When a group fails, each piece is run
/// again by itself, so that it succeeds or fails on its own.
/// </summary>
/// <param name="run">Does all of a group or nothing. Its token is that of the group's first piece.</param>
/// <param name="maxGroup">The most pieces in a group.</param>
/// <param name="scheduler">Runs those who waited.</param>
internal sealed class SqliteGroups<TWork>(Func<List<TWork>, CancellationToken, ValueTask> run, int maxGroup, Scheduler scheduler)
{
    private readonly LinkedList<Piece> _waiting = [];

    /// <summary>Held while a group runs.</summary>
    internal AsyncLock Turn { get; } = new(scheduler);

    /// <summary>Queues work, and returns when it is done.</summary>
    /// <param name="work">The work.</param>
    /// <param name="gathered">The caller starts no group before this completes, but another caller may take the work.</param>
    /// <param name="cancellationToken">Stops waiting for the work's turn.</param>
    internal async ValueTask RunAsync(TWork work, Task gathered, CancellationToken cancellationToken)
    {
        LinkedListNode<Piece> queued;
        lock (_waiting)
            queued = _waiting.AddLast(new Piece(work, new Promise<bool>(scheduler), cancellationToken));
        try
        {
            await gathered.ConfigureAwait(false);
            using var turn = await Turn.EnterAsync(cancellationToken).ConfigureAwait(false);
            while (!queued.Value.Done.IsSettled)
                await RunAsync(Take()).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!TryCancel(queued))
        {
            // Another caller has taken the work, and does it.
        }
        await queued.Value.Done.Task.ConfigureAwait(false);
    }

    private bool TryCancel(LinkedListNode<Piece> queued)
    {
        lock (_waiting)
        {
            if (queued.List is null)
                return false;
            _waiting.Remove(queued);
            return true;
        }
    }

    private List<Piece> Take()
    {
        var group = new List<Piece>();
        lock (_waiting)
        {
            for (; group.Count < maxGroup && _waiting.First is { } first; _waiting.RemoveFirst())
                group.Add(first.Value);
        }
        return group;
    }

    private async ValueTask RunAsync(List<Piece> group)
    {
        try
        {
            await run(group.ConvertAll(piece => piece.Work), group[0].Token).ConfigureAwait(false);
            group.ForEach(piece => piece.Done.TrySetResult(true));
        }
        catch (Exception error) when (group.Count == 1)
        {
            group[0].Done.TrySetException(error);
        }
        catch (Exception)
        {
            foreach (var piece in group)
                await RunAsync([piece]).ConfigureAwait(false);
        }
    }

    private sealed record Piece(TWork Work, Promise<bool> Done, CancellationToken Token);
}
