using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>The checkpoint of a run in the sink, and its record in the book. Safe for many threads.</summary>
internal sealed class StoredProgress(EffectRun run)
{
    private readonly AsyncLock _turn = new(run.Context.Scheduler);
    private readonly CheckpointBounds? _bounds = CheckpointBounds.On(run.Feed);
    private readonly ICheckpoints? _sink = run.Effect.Checkpoints;
    private readonly IEventFeed _feed = run.Feed;
    private long _inSink;
    private bool _isInDoubt;

    /// <summary>Null where only the sink has the progress.</summary>
    public ProgressRecorder? InBook { get; } = run.Effect.InBook?.Of(run.Effect.Id.Name, run.Feed.Partition);

    /// <summary>The checkpoint as the sink last had it.</summary>
    public JournalOffset InSink
    {
        get => new(Volatile.Read(ref _inSink));
        private set => Volatile.Write(ref _inSink, value.Value);
    }

    public bool IsBehind(JournalOffset next) => _sink is not null && InSink < next;

    /// <summary>Claims the partition in the book and in the sink.</summary>
    /// <returns>The later of their checkpoints, unless it was rewound. Pass it to <see cref="CheckAsync"/> before relying on it.
    /// </returns>
    public async ValueTask<JournalOffset> ClaimAsync(CancellationToken cancellationToken)
    {
        using var turn = await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        await ReadAsync(cancellationToken).ConfigureAwait(false);
        return InBook?.StartAfter(InSink, _feed as PartitionFeed) ?? InSink;
    }

    /// <summary>Checks that a checkpoint does not count records that the journal has lost.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: it does, and the sink refuses it from now on.</exception>
    public async ValueTask CheckAsync(JournalOffset checkpoint, CancellationToken cancellationToken)
    {
        var lostFrom = _bounds is null ? null
            : await _bounds.CheckAsync(run.Effect.Id, build: 1, checkpoint, cancellationToken).ConfigureAwait(false);
        var head = lostFrom ?? _feed.Head;
        if (checkpoint <= head || _sink is null)
            return;
        await _sink.DisownAsync(_feed.Partition, _feed.Epoch, head, cancellationToken).ConfigureAwait(false);
        throw ProjectionErrors.BeyondHead(run.Effect.Id, _feed.Partition, checkpoint, head);
    }

    public ValueTask<int> SkippedAsync(CancellationToken cancellationToken) =>
        _sink?.SkippedAsync(_feed.Partition, cancellationToken) ?? new ValueTask<int>(0);

    /// <summary>Moves the sink's checkpoint. The effects are there, so it is done even if the host is stopping. After a failure it is not
    /// known where the checkpoint is, so the next call reads it.</summary>
    public async ValueTask AdvanceAsync(JournalOffset next, List<RecordedEvent> skipped)
    {
        if (skipped.Count > 0 && run.Effect.InBook is { } book)
        {
            var name = run.Effect.Id.PlainName;
            await SkippedEvents.AddAsync(book.Storage, name, skipped.Select(each => SkippedEvents.IdOf(name, each)), CancellationToken.None)
                .ConfigureAwait(false);
        }
        if (_sink is null)
            return;
        using var turn = await _turn.EnterAsync().ConfigureAwait(false);
        if (_isInDoubt)
            await ReadAsync(run.Ending).ConfigureAwait(false);
        _isInDoubt = true;
        foreach (var recorded in skipped)
            await _sink.SkipAsync(recorded, CancellationToken.None).ConfigureAwait(false);
        if (next > InSink)
        {
            await _sink.AdvanceAsync(_feed.Partition, _feed.Epoch, InSink, next, CancellationToken.None).ConfigureAwait(false);
            InSink = next;
        }
        _isInDoubt = false;
    }

    private async ValueTask ReadAsync(CancellationToken cancellationToken)
    {
        var (effect, first) = (run.Effect, run.Effect.Start == ReactionStart.Now ? _feed.TakenOverAt : default);
        _isInDoubt = true;
        if (InBook is not null)
            await InBook.ClaimAsync(_feed.Epoch, _feed.TakenOverAt, effect.Start, cancellationToken).ConfigureAwait(false);
        _bounds?.Allow(effect.Id, InBook?.Current.Next ?? first);
        InSink = _sink is null ? first
            : InBook is null ? await _sink.StartAsync(_feed.Partition, _feed.Epoch, first, cancellationToken).ConfigureAwait(false)
            : await InBook.StartAsync(_feed, _sink, _bounds?.Of(effect.Id, build: 1) ?? _feed.Head, cancellationToken)
                .ConfigureAwait(false);
        _isInDoubt = false;
    }
}
