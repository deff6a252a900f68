using Daybook.Scheduling;

namespace Daybook.Projections.Memory;

// Replaces the documents after a removal.
public sealed partial class MemoryProjectionWriter<TDocument> : IOriginWriter
{
    ValueTask<ReadModelProgress> IRefoldWriter.ReadProgressAsync(CancellationToken cancellationToken) => new(Progress());

    ValueTask IRefoldWriter.SaveLastRemovalAsync(long number, bool onlyIfNew, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (!onlyIfNew || _checkpoints.Count == 0)
                _lastRemoval = Math.Max(_lastRemoval, number);
        }
        return ValueTask.CompletedTask;
    }

    Refold IRefoldWriter.NewRefold() => new DocumentRefold<TDocument>(Projection, _projection, _form, ReplaceAsync) { IsInMemory = true };

    ValueTask IOriginWriter.StartOriginsAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
            AddOrigins(_checkpoints.Count == 0 ? [KeyOrigins.Start] : []);
        return ValueTask.CompletedTask;
    }

    ValueTask IOriginWriter.AddOriginsAsync(IReadOnlyCollection<string> entries, CancellationToken cancellationToken)
    {
        lock (_lock)
            AddOrigins(entries);
        return ValueTask.CompletedTask;
    }

    private void AddOrigins(IReadOnlyCollection<string> entries)
    {
        if (entries.Count > 0)
            _origins = new(_origins.Entries.Concat(entries));
    }

    private ReadModelProgress Progress()
    {
        lock (_lock)
        {
            return new(_checkpoints.ToDictionary(each => each.Key, each => each.Value.Next), _position ?? "")
            {
                Skipped = [.. _skipped.Select(each => (each.Stream, each.Version))],
                LastRemoval = _lastRemoval,
                Origins = _origins,
            };
        }
    }

    /// <summary>Batches wait for the task, so it is stored before it starts. The check at its end is for a former owner's.</summary>
    [Unsupervised("The caller awaits the task.")]
    private async ValueTask ReplaceAsync(
        Func<ReadModelProgress, ValueTask<DocumentRange<TDocument>>> finish, CancellationToken cancellationToken)
    {
        var start = new Task<Task>(() => StoreAsync(finish, cancellationToken));
        var replacing = start.Unwrap();
        lock (_lock)
            _replacing = replacing;
        start.RunSynchronously(TaskScheduler.Default);
        await replacing.ConfigureAwait(false);
    }

    private async Task StoreAsync(Func<ReadModelProgress, ValueTask<DocumentRange<TDocument>>> finish, CancellationToken cancellationToken)
    {
        var progress = Progress();
        var range = await finish(progress).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        lock (_lock)
        {
            if (!progress.HasSameEvents(Progress()))
                throw new DaybookException(ErrorCode.Unavailable, "A batch was applied while the documents were being replaced.");
            var replaced = range.Keys ?? _documents.Keys.Where(range.Contains);
            Volatile.Write(ref _documents, _documents.RemoveRange(replaced).SetItems(range.Documents));
        }
    }

    private async ValueTask AfterAsync(Task replacing, ProjectionBatch batch, CancellationToken cancellationToken)
    {
        await replacing.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ApplyAsync(batch, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask AfterAsync(Task replacing, AtomicBatch batch, CancellationToken cancellationToken)
    {
        await replacing.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ((IAtomicWriter)this).ApplyAsync(batch, cancellationToken).ConfigureAwait(false);
    }
}
