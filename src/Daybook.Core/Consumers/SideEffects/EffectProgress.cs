namespace Daybook.Reactions;

/// <summary>
/// The progress of a run. A record with an effect counts as handled once the sink has stored that. Other records count at once and are
/// stored later, because a crash only makes the next owner ignore them again. Safe for many threads.
/// </summary>
internal sealed class EffectProgress(EffectRun run)
{
    private readonly Lock _lock = new();
    private readonly List<RecordedEvent> _skipped = [];

    /// <summary>The range of the records with effects that the sink has not passed.</summary>
    private (JournalOffset First, JournalOffset Last)? _effects;
    private JournalOffset _finished;
    private JournalOffset _checkpoint;
    private JournalOffset _furthest;
    private JournalOffset _inherited;
    private int _skippedBefore;
    private bool _isSinkWanted;
    private bool _isStoring;
    private volatile bool _isFailing;

    public StoredProgress Stored { get; } = new(run);

    /// <summary>The offset of the first record that does not count as handled.</summary>
    public JournalOffset Checkpoint => Locked(static self => self._checkpoint);

    /// <summary>The highest offset before which all was finished, even if the run has gone back since.</summary>
    public JournalOffset Furthest => Locked(static self => self._furthest);

    /// <summary>The checkpoint, and the number of skipped events, including those that it has not passed yet.</summary>
    public (JournalOffset, int) Finished => Locked(static self => (self._checkpoint, self._skippedBefore + self._skipped.Count));

    /// <summary>Whether a crash would repeat the effects of a finished record.</summary>
    public bool HasUnstoredEffects => Locked(static self => self.IsPastEffect);

    /// <summary>Whether the last attempt to store it has failed.</summary>
    public bool IsFailing => _isFailing;

    private bool IsPastEffect => _effects?.First < _finished;

    /// <summary>Notes what earlier owners have done. It counts once the side effect has confirmed it with <see cref="Finish"/>.</summary>
    /// <param name="checkpoint">How far they came.</param>
    /// <param name="skipped">How many events they skipped.</param>
    public void Begin(JournalOffset checkpoint, int skipped)
    {
        lock (_lock)
            (_inherited, _furthest, _skippedBefore) = (checkpoint, checkpoint, skipped);
        Stored.InBook?.Follow(CatchUpSink);
    }

    /// <summary>Goes back, so that lost effects are repeated. What is stored stays.</summary>
    public void Rewind(JournalOffset offset)
    {
        lock (_lock)
            (_finished, _checkpoint) = (offset < _finished ? offset : _finished, offset < _checkpoint ? offset : _checkpoint);
        run.Changed();
    }

    /// <summary>Notes a record that has an effect, before it is finished.</summary>
    public void NoteEffect(JournalOffset offset)
    {
        lock (_lock)
        {
            var (first, last) = _effects ?? (offset, offset);
            _effects = (offset < first ? offset : first, offset > last ? offset : last);
        }
    }

    /// <summary>Notes an event that an operator has skipped. It is stored when progress passes it.</summary>
    public void Skip(RecordedEvent recorded)
    {
        NoteEffect(recorded.Position.Offset);
        lock (_lock)
            _skipped.Add(recorded);
    }

    /// <summary>Notes that all records before an offset are finished. An earlier offset than before is ignored.</summary>
    public void Finish(JournalOffset next)
    {
        lock (_lock)
            (_finished, _furthest) = (next > _finished ? next : _finished, next > _furthest ? next : _furthest);
        Publish();
    }

    /// <summary>Stores what is finished, unless the sink is failing. Never throws.</summary>
    public async ValueTask EndAsync()
    {
        Stored.InBook?.Unfollow(CatchUpSink);
        CatchUpSink();
        await run.WaitForAsync(() => !Locked(static self => self._isStoring), CancellationToken.None).ConfigureAwait(false);
        Stored.InBook?.Advance(Checkpoint, hasEffect: true); // a late write would undo the retirement of a removed reaction
    }

    private void CatchUpSink()
    {
        lock (_lock)
            _isSinkWanted = Stored.IsBehind(_finished);
        Publish();
    }

    private void Publish()
    {
        JournalOffset checkpoint;
        bool stores;
        lock (_lock)
        {
            checkpoint = _checkpoint = IsPastEffect ? _checkpoint : _finished;
            stores = !_isStoring && !_isFailing && (IsPastEffect || _isSinkWanted);
            _isStoring |= stores;
        }
        try
        {
            Stored.InBook?.Advance(checkpoint, hasEffect: checkpoint <= _inherited); // the last owner may not have written the book
            run.Changed();
        }
        finally
        {
            if (stores) // the end of the run waits for it
                run.Job.Attach(StoreAsync());
        }
    }

    /// <summary>Stores until nothing is due. If the run ends during a failure, nothing is stored any more.</summary>
    private async Task StoreAsync()
    {
        while (TakeDue() is var (next, hasEffect, skipped))
        {
            try
            {
                await Stored.AdvanceAsync(next, skipped).ConfigureAwait(false);
                NoteStored(next, hasEffect, skipped.Count);
            }
            catch (Exception error)
            {
                _isFailing = true;
                if (!await TryWaitAsync(error).ConfigureAwait(false))
                    break;
            }
        }
        run.Changed();
    }

    private (JournalOffset Next, bool HasEffect, List<RecordedEvent> Skipped)? TakeDue()
    {
        lock (_lock)
        {
            (_isStoring, _isSinkWanted) = (IsPastEffect || _isSinkWanted || _isFailing, false);
            return _isStoring ? (_finished, IsPastEffect, _skipped.FindAll(skipped => skipped.Position.Offset < _finished)) : null;
        }
    }

    private void NoteStored(JournalOffset next, bool hasEffect, int skipped)
    {
        lock (_lock)
        {
            _skippedBefore += skipped > 0 ? _skipped.RemoveAll(each => each.Position.Offset < next) : 0;
            _effects = _effects is var (first, last) && last >= next ? (first > next ? first : next, last) : null;
            _checkpoint = next > _checkpoint && next <= _finished ? next : _checkpoint;
        }
        _isFailing = false;
        Stored.InBook?.Advance(next, hasEffect);
        run.Failures.Clear(this, next);
        Publish();
    }

    private async ValueTask<bool> TryWaitAsync(Exception error)
    {
        try
        {
            run.Ending.ThrowIfCancellationRequested();
            await run.Failures.WaitAsync(run.Failures.Add(this, error, Checkpoint)).ConfigureAwait(false);
            return true;
        }
        catch (Exception ended)
        {
            lock (_lock)
                _isStoring = false;
            if (ended is not OperationCanceledException)
                throw;
            return false;
        }
    }

    private T Locked<T>(Func<EffectProgress, T> read)
    {
        lock (_lock)
            return read(this);
    }
}
