using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>
/// Keeps the progress of one reaction on one partition in the book. The sink has it record by record, and the book a few seconds later.
/// Either is true, so the reaction continues at the later of the two. Safe for many threads.
/// </summary>
internal sealed class ProgressRecorder(string reaction, PartitionId partition, BookProgress book)
{
    private readonly Lock _lock = new();
    private Epoch? _epoch;
    private JournalOffset _next;
    private JournalOffset _recorded;
    private PublishedMessage? _published;
    private bool _isTentative;
    private bool _isScheduled;

    /// <summary>What the book has, or will have with the next write.</summary>
    public (JournalOffset Next, PublishedMessage? Published) Current
    {
        get
        {
            lock (_lock)
                return (_next, _published);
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
            // An earlier ownership in this process may have come further than the record shows.
            if (state.IsTentative || _next <= state.Next || _next > takenOverAt)
                (_next, _published) = (state.Next, state.Published);
            (_epoch, _recorded, _isTentative) = (epoch, state.Next, state.IsTentative);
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

    /// <summary>Notes that all records before an offset are handled. The book has it within a few seconds.</summary>
    /// <param name="next">The offset. An earlier one than before is ignored.</param>
    /// <param name="published">The last message of an outlet before the offset; null if that has not changed.</param>
    public void Advance(JournalOffset next, PublishedMessage? published = null)
    {
        lock (_lock)
        {
            if (next >= _next)
                (_next, _published) = (next, published ?? _published);
            if (_isScheduled || _next <= _recorded)
                return;
            _isScheduled = true;
        }
        _ = RecordLaterAsync();
    }

    /// <summary>Writes the progress so far, unless the book has it or a later owner has written.</summary>
    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        (Epoch Epoch, JournalOffset Next, PublishedMessage? Published) due;
        lock (_lock)
        {
            if (_epoch is not { } epoch || _next <= _recorded)
                return;
            due = (epoch, _next, _published);
        }
        await ChangeAsync(
            found => found?.Advance(due.Next, due.Published, due.Epoch, book.Now)
                ?? ProgressState.StartingAt(due.Next, due.Epoch, book.Now),
            cancellationToken).ConfigureAwait(false);
        lock (_lock)
            _recorded = _epoch == due.Epoch && due.Next > _recorded ? due.Next : _recorded;
    }

    private async ValueTask ImportAsync(JournalOffset cached, Epoch epoch, CancellationToken cancellationToken)
    {
        var state = await book.Import(reaction, partition, ProgressState.StartingAt(cached, epoch, book.Now), cancellationToken)
            .ConfigureAwait(false);
        new CheckpointRules(new ProjectionId(reaction, 1)).CheckClaim(partition, epoch, new Epoch(state.Epoch));
        lock (_lock)
            (_next, _recorded, _isTentative) = (state.Next, state.Next, false);
    }

    private async Task RecordLaterAsync()
    {
        while (await book.PauseAsync().ConfigureAwait(false))
        {
            await book.TryFlushAsync(this).ConfigureAwait(false);
            lock (_lock)
            {
                if (!(_isScheduled = _next > _recorded))
                    return;
            }
        }
    }

    private ValueTask<ProgressState> ChangeAsync(Func<ProgressState?, ProgressState> change, CancellationToken cancellationToken) =>
        book.Storage.Progress.ChangeAsync(reaction, partition, change, cancellationToken);
}
