using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>
/// Keeps the progress of one reaction on one partition in the book. The sink has its effects record by record, and the book a few seconds
/// later. Either is true, so the reaction continues at the later of the two, except after a rewind. Safe for many threads.
/// </summary>
internal sealed class ProgressRecorder(string reaction, PartitionId partition, BookProgress book)
{
    /// <summary>The next owner should not have to read more ignored records than this again.</summary>
    private const int MostIgnored = 10_000;

    private readonly Lock _lock = new();
    private Epoch? _epoch;
    private JournalOffset _next;
    private JournalOffset _recorded;
    private PublishedMessage? _published;
    private bool _isTentative;
    private JournalOffset _afterEffects;
    private JournalOffset _repeatsUntil;
    private int _rewinds; // rises when one begins and when it ends
    private bool _isScheduled;
    private Action? _catchUpSink;

    /// <summary>What the book has, or will have with the next write.</summary>
    public (JournalOffset Next, PublishedMessage? Published) Current
    {
        get
        {
            lock (_lock)
                return (_next, _published);
        }
    }

    /// <inheritdoc cref="ProgressState.Ahead"/>
    public IReadOnlyList<HandledRecord> Ahead { get; private set; } = [];

    /// <inheritdoc cref="ProgressState.RepeatsUntil"/>
    public JournalOffset RepeatsUntil
    {
        get
        {
            lock (_lock)
                return _repeatsUntil;
        }
    }

    /// <summary>Whether it was rewound, and is not yet back where it was.</summary>
    public bool IsRepeating
    {
        get
        {
            lock (_lock)
                return _next < _repeatsUntil;
        }
    }

    /// <summary>Whether the book lacks progress that must not wait for long.</summary>
    public bool IsUrgent
    {
        get
        {
            lock (_lock)
                return _afterEffects > _recorded || _next.Value - _recorded.Value >= MostIgnored;
        }
    }

    /// <summary>Reads the record for a new owner, and creates it for a reaction that is new.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.StaleEpoch"/>: there is a later owner. Others: the coordinator failed, or
    /// the record cannot be read.</exception>
    public async ValueTask ClaimAsync(Epoch epoch, JournalOffset takenOverAt, ReactionStart start, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_epoch == epoch)
                return;
        }
        var first = book.Storage.Former?.StartOf(reaction, partition, takenOverAt) ?? (start == ReactionStart.Now ? takenOverAt : default);
        var state = await ChangeAsync(Claim, cancellationToken).ConfigureAwait(false);
        lock (_lock)
        {
            var claimed = new Epoch(Math.Max(state.Epoch, _epoch?.Value ?? 0));
            new CheckpointRules(new ProjectionId(reaction, 1)).CheckClaim(partition, epoch, claimed);
            _repeatsUntil = new(state.RepeatsUntil ?? 0);
            // An earlier ownership in this process may have come further than the record shows.
            var isOutdated = _next <= state.Next || _next <= _repeatsUntil || _next > takenOverAt;
            if (state.IsTentative || isOutdated)
                (_next, _published) = (state.Next, state.Published);
            (_epoch, _recorded, _afterEffects, _isTentative) = (epoch, state.Next, _next, state.IsTentative);
            Ahead = state.Ahead ?? [];
        }

        ProgressState Claim(ProgressState? found) => found switch
        {
            null => ProgressState.StartingAt(first, epoch, book.Now) with { IsTentative = takenOverAt.Value > 0 },
            _ when found.Epoch > epoch.Value => found,
            { IsRetired: true } => ProgressState.StartingAt(first, epoch, book.Now),
            // The journal has lost its end, so other events will get those offsets.
            _ when found.Epoch < epoch.Value && found.Next > takenOverAt => found.Within(default, takenOverAt) with { Epoch = epoch.Value },
            _ => found,
        };
    }

    /// <summary>Claims the partition in the sink, after <see cref="ClaimAsync"/>, and brings the sink forward if it is behind.</summary>
    /// <returns>The sink's checkpoint. If it is beyond <paramref name="bound"/>, the book has not adopted it.</returns>
    public async ValueTask<JournalOffset> StartAsync(
        IEventFeed feed, ICheckpoints sink, JournalOffset bound, CancellationToken cancellationToken)
    {
        var cached = await sink.StartAsync(partition, feed.Epoch, Current.Next, cancellationToken).ConfigureAwait(false);
        if (cached <= bound && Volatile.Read(ref _isTentative))
            await ImportAsync(cached, feed.Epoch, cancellationToken).ConfigureAwait(false);
        var next = Current.Next;
        if (cached >= next)
            return cached;
        await sink.AdvanceAsync(partition, feed.Epoch, cached, next, cancellationToken).ConfigureAwait(false);
        return next;
    }

    /// <summary>Where the reaction continues. A rewind moves no sink back, so their checkpoints count again only beyond it.</summary>
    /// <param name="inSink">The result of <see cref="StartAsync"/>.</param>
    /// <param name="feed">A truncation of it may have begun before a rewind. The records that it took were handled once.</param>
    public JournalOffset StartAfter(JournalOffset inSink, PartitionFeed? feed)
    {
        lock (_lock)
        {
            if (inSink > _repeatsUntil)
                return inSink;
            return _next < feed?.Start && feed.FirstReadable <= _repeatsUntil ? feed.FirstReadable : _next;
        }
    }

    /// <summary>Moves the progress back. No run may deliver meanwhile. After a failure, the book may or may not have it.</summary>
    public async Task RewindAsync(
        JournalOffset target, IReadOnlyList<HandledRecord> ahead, Epoch epoch, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _rewinds);
        try
        {
            var handled = Current.Next;
            var state = await ChangeAsync(
                found => ahead.Aggregate(
                    (found ?? ProgressState.StartingAt(handled, epoch, book.Now)).Rewind(target, handled, epoch, book.Now),
                    (rewound, each) => rewound.With(each, epoch)),
                cancellationToken).ConfigureAwait(false);
            lock (_lock)
            {
                if (state.Epoch > epoch.Value || _epoch != epoch)
                    throw new DaybookException(ErrorCode.NotOwner, $"Partition {partition} has got another owner. Try again.");
                _next = _recorded = _afterEffects = target;
                _repeatsUntil = new(state.RepeatsUntil ?? 0);
                Ahead = ahead;
            }
        }
        finally
        {
            Interlocked.Increment(ref _rewinds);
        }
    }

    /// <summary>Names what brings the sink up to date with ignored records.</summary>
    public void Follow(Action catchUpSink) => Volatile.Write(ref _catchUpSink, catchUpSink);

    public void Unfollow(Action catchUpSink)
    {
        if (Volatile.Read(ref _catchUpSink) is { } known && known == catchUpSink)
            Interlocked.CompareExchange(ref _catchUpSink, null, known);
    }

    public void CatchUpSink() => Volatile.Read(ref _catchUpSink)?.Invoke();

    /// <summary>Notes that all records before an offset are handled.</summary>
    /// <param name="next">The offset. An earlier one than before is ignored.</param>
    /// <param name="hasEffect">Whether one of them had an effect. The book then has it within a few seconds.</param>
    /// <param name="published">The last message of an outlet before the offset; null if that has not changed.</param>
    public void Advance(JournalOffset next, bool hasEffect, PublishedMessage? published = null)
    {
        lock (_lock)
        {
            if (next >= _next)
                (_next, _published) = (next, published ?? _published);
            if (hasEffect && next > _afterEffects)
                _afterEffects = next;
            if (_isScheduled || _next <= _recorded)
                return;
            _isScheduled = true;
        }
        book.Schedule.Add(this);
    }

    /// <summary>Ends the wait for a write, and begins another if the book is still behind.</summary>
    public void Reschedule()
    {
        lock (_lock)
            _isScheduled = false;
        Advance(default, hasEffect: false);
    }

    /// <summary>Writes the progress so far, unless the book has it or a later owner has written.</summary>
    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        (Epoch Epoch, JournalOffset Next, PublishedMessage? Published) due;
        var rewinds = Volatile.Read(ref _rewinds);
        lock (_lock)
        {
            if (_epoch is not { } epoch || _next <= _recorded)
                return;
            due = (epoch, _next, _published);
        }
        await ChangeAsync(
            found => found is null ? ProgressState.StartingAt(due.Next, due.Epoch, book.Now)
                : WouldUndoRewind() ? found
                : found.Advance(due.Next, due.Published, due.Epoch, book.Now),
            cancellationToken).ConfigureAwait(false);
        lock (_lock)
            _recorded = _epoch == due.Epoch && due.Next > _recorded && !WouldUndoRewind() ? due.Next : _recorded;

        bool WouldUndoRewind() => int.IsOddInteger(rewinds) || Volatile.Read(ref _rewinds) != rewinds;
    }

    /// <summary>Writes that a record after the progress is handled, unless a later owner has written.</summary>
    public async ValueTask AddAheadAsync(HandledRecord handled, Epoch epoch, CancellationToken cancellationToken)
    {
        var next = Current.Next;
        var state = await ChangeAsync(
            found => (found?.Advance(next, null, epoch, book.Now) ?? ProgressState.StartingAt(next, epoch, book.Now)).With(handled, epoch),
            cancellationToken).ConfigureAwait(false);
        Ahead = state.Ahead ?? [];
    }

    private async ValueTask ImportAsync(JournalOffset cached, Epoch epoch, CancellationToken cancellationToken)
    {
        var state = await book.Import(reaction, partition, ProgressState.StartingAt(cached, epoch, book.Now), cancellationToken)
            .ConfigureAwait(false);
        new CheckpointRules(new ProjectionId(reaction, 1)).CheckClaim(partition, epoch, new Epoch(state.Epoch));
        lock (_lock)
            (_next, _recorded, _afterEffects, _isTentative) = (state.Next, state.Next, state.Next, false);
    }

    private ValueTask<ProgressState> ChangeAsync(Func<ProgressState?, ProgressState> change, CancellationToken cancellationToken) =>
        book.Storage.Progress.ChangeAsync(reaction, partition, change, cancellationToken);
}
