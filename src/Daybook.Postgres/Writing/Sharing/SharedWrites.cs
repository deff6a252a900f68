using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Postgres.Writing;

/// <summary>
/// Groups the waiting batches of a process into <see cref="SharedTransaction"/>s. A build is in one of them at a time, so its partitions
/// never conflict with each other there, and builds that are not in it do not wait for it. Safe for many threads.
/// </summary>
internal sealed class SharedWrites(PostgresDatabase database)
{
    /// <summary>A transaction takes no further build once it has this many events, or this many builds with events.</summary>
    private const int MostEvents = 8192, MostBuilds = 16;

    private readonly Lock _lock = new();
    private readonly List<SharedBatch> _waiting = [];
    private readonly HashSet<SharingBuild> _writing = [];

    /// <summary>Queues a batch, and writes it with the others that are queued when <paramref name="gathered"/> completes.</summary>
    /// <returns>False if it must be written alone, which also finds out whether it was applied.</returns>
    internal async ValueTask<bool> TryApplyAsync(
        SharingBuild build, ProjectionBatch batch, AtomicBatch? atomic, Task gathered, CancellationToken cancellationToken)
    {
        var shared = new SharedBatch(build, batch, atomic, gathered, new Promise<bool>(database.Options.Scheduler), cancellationToken);
        lock (_lock)
            _waiting.Add(shared);
        await gathered.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Dispatch();
        return await shared.Applied.Task.ConfigureAwait(false);
    }

    [Unsupervised("The job of each projection waits for the result of its batch.")]
    private void Dispatch()
    {
        while (Take() is { Count: > 0 } parts)
            _ = WriteAsync(parts);
    }

    private List<SharedPart> Take()
    {
        var parts = new List<SharedPart>();
        lock (_lock)
        {
            _waiting.RemoveAll(
                static each => (each.Token.IsCancellationRequested || !each.Build.MayShare) && each.Applied.TrySetResult(false));
            if (!_waiting.Exists(each => each.Gathered.IsCompleted && !_writing.Contains(each.Build)))
                return parts;
            var (events, builds) = (0, 0);
            foreach (var batches in _waiting.GroupBy(each => each.Build).ToList())
            {
                if (events >= MostEvents || builds >= MostBuilds || !_writing.Add(batches.Key))
                    continue;
                parts.Add(new SharedPart(batches.Key, [.. batches]));
                (events, builds) = (events + parts[^1].Events, builds + (parts[^1].Events > 0 ? 1 : 0));
            }
            var taken = parts.Select(part => part.Build).ToHashSet();
            _waiting.RemoveAll(each => taken.Contains(each.Build));
        }
        return parts;
    }

    private async Task WriteAsync(List<SharedPart> parts)
    {
        await database.Options.Scheduler.YieldAsync().ConfigureAwait(false);
        var (isApplied, failure) = (false, default(Exception));
        try
        {
            isApplied = await new SharedTransaction(database, parts).TryRunAsync().ConfigureAwait(false);
        }
        catch (Exception error)
        {
            failure = database.Meaning(error);
        }
        lock (_lock)
            _writing.ExceptWith(parts.Select(part => part.Build));
        foreach (var batch in parts.SelectMany(part => part.Batches))
            _ = failure is null ? batch.Applied.TrySetResult(isApplied) : batch.Applied.TrySetException(failure);
        Dispatch();
    }
}

/// <summary>A batch that waits for a shared transaction.</summary>
internal sealed record SharedBatch(
    SharingBuild Build, ProjectionBatch Batch, AtomicBatch? Atomic, Task Gathered, Promise<bool> Applied, CancellationToken Token);
