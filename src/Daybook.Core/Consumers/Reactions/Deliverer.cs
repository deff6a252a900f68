using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>Applies the retry policy of a reaction to the events of one run. Safe for many threads.</summary>
internal sealed class Deliverer(EffectRun run, ReactionCaller caller, RetryPolicy policy, Slots slots) : IAsyncDisposable
{
    /// <summary>One crash may have had another cause.</summary>
    private const int FewestCrashes = 2;

    /// <summary>After so many, the reaction gives up even if its policy has no limit.</summary>
    private const int MostCrashes = 5;

    private readonly LeaseGuard _checkLease = run.AwaitLeaseAsync;
    private readonly StoredAttempts? _attempts = run.Effect.InBook is { } book ? new StoredAttempts(run, book) : null;
    private volatile HashSet<Guid> _skipped = [];
    private volatile LocalDeadLetters? _letters;

    private bool HasLimit => policy is not { MaxAttempts: null, MaxDuration: null };

    /// <summary>Retries after parking must stay within the policy's limits, however often the process restarts.</summary>
    private bool CountsWhileParked => HasLimit && policy.Then == GiveUp.Park && run.Context.Options.RetriesAfterParking > 0;

    /// <summary>Whether an event is delivered. One that may end the process is, so that the reaction is asked within an attempt.</summary>
    public async ValueTask<bool> MayConcernAsync(ProjectedEvent projected) =>
        (_attempts is not null && await _attempts.DistrustsAsync(projected.Recorded).ConfigureAwait(false)) || caller.MayConcern(projected);

    /// <summary>Loads the dead letters, if the reaction can meet any. After a rewind, it also loads the events to leave out.</summary>
    public async ValueTask PrepareAsync(CancellationToken cancellationToken)
    {
        if (run.Progress.Stored.InBook is { IsRepeating: true })
            _skipped = await SkippedEvents.ReadAsync(run.Effect.InBook!.Storage, caller.Name, cancellationToken).ConfigureAwait(false);
        else if (policy.Then != GiveUp.DeadLetter)
            return;
        var reacting = await caller.BookAsync(cancellationToken).ConfigureAwait(false);
        await reacting.DeadLetters.Index.LoadAsync(run.Feed.Partition, cancellationToken).ConfigureAwait(false);
        _letters = reacting.DeadLetters;
    }

    /// <summary>Returns when progress may pass the event: it was handled, skipped or deleted, or its dead letter is durable.</summary>
    /// <param name="projected">The event.</param>
    /// <param name="hasWaited">Whether it has waited for other events since it was decoded.</param>
    /// <exception cref="Exception">The run is ending.</exception>
    public async ValueTask DeliverAsync(ProjectedEvent projected, bool hasWaited)
    {
        var (recorded, delivery) = (projected.Recorded, new Delivery());
        if (_skipped.Count > 0 && _skipped.Contains(SkippedEvents.IdOf(caller.Name, recorded)))
            return;
        delivery.IsNew = recorded.Position.Offset >= run.Feed.TakenOverAt;
        if (_attempts is not null)
            await _attempts.BeginAsync(recorded, delivery).ConfigureAwait(false);
        if (delivery.Crashes >= MostCrashes || (delivery.Crashes >= FewestCrashes && IsAtLimit(delivery)))
            delivery.GaveUpWith = Crashed(delivery);
        for (; !run.Context.Decoder.IsDeleted(recorded); hasWaited = true)
        {
            try
            {
                await TryAsync(hasWaited ? await DecodeAgainAsync(projected).ConfigureAwait(false) : projected, delivery)
                    .ConfigureAwait(false);
                break;
            }
            catch (Exception error) when (!run.Ending.IsCancellationRequested)
            {
                if (await WaitAsync(recorded, delivery, error).ConfigureAwait(false) == Resumption.Skipped)
                    break;
            }
        }
        if (run.Failures.Clear(delivery, recorded.Position.Offset.Plus(1)))
            run.Changed();
        _attempts?.End(recorded, delivery);
    }

    /// <inheritdoc cref="StoredAttempts.NoteProgress"/>
    public void NoteProgress(JournalOffset watermark) => _attempts?.NoteProgress(watermark);

    public ValueTask DisposeAsync() => _attempts?.DisposeAsync() ?? default;

    private async ValueTask<Resumption> WaitAsync(RecordedEvent recorded, Delivery delivery, Exception error)
    {
        var failure = run.Failures.Add(delivery, error, recorded.Position.Offset);
        var resumption = await run.Failures.WaitAsync(failure, IsAllowedIn).ConfigureAwait(false);
        if (error is not PoisonEventException)
            return resumption;
        if (resumption != Resumption.Due)
            delivery.Resume();
        else if (policy.Then == GiveUp.Park)
            delivery.GaveUpWith = null; // otherwise only its dead letter is tried again
        return resumption;

        bool IsAllowedIn(TimeSpan delay) =>
            policy.Then == GiveUp.DeadLetter ? delivery.GaveUpWith is not null || !delivery.HasCrashed
                : !delivery.HasCrashed && !IsAtLimit(delivery, delay);
    }

    /// <exception cref="RetryEventException">Call again after the delay.</exception>
    /// <exception cref="PoisonEventException">Call again when an operator asks for it, or a retry after parking is due.</exception>
    private async ValueTask TryAsync(ProjectedEvent projected, Delivery delivery)
    {
        if (delivery.GaveUpWith is null && !delivery.IsHandled)
        {
            delivery.GaveUpWith = await AttemptAsync(projected, delivery).ConfigureAwait(false);
            delivery.IsHandled = delivery.GaveUpWith is null;
            delivery.Crashes = 0;
            if (delivery.GaveUpWith is not null && CountsWhileParked)
                _attempts?.NoteFailure(projected.Recorded, delivery);
            else
                _attempts?.Forget(projected.Recorded); // a restart gives a parked event all its attempts again
        }
        if (delivery.GaveUpWith is { } error && !run.Context.Decoder.IsDeleted(projected.Recorded))
            await GiveUpAsync(projected.Recorded, delivery, error).ConfigureAwait(false);
        else if (delivery.IsHandled && _letters?.Index.HasPending(run.Effect.Id, run.Feed.Partition) == true)
            await ResolveLetterAsync(_letters, projected.Recorded, delivery).ConfigureAwait(false);
    }

    /// <summary>A replay would handle the event again.</summary>
    private async ValueTask ResolveLetterAsync(LocalDeadLetters letters, RecordedEvent recorded, Delivery delivery)
    {
        try
        {
            await letters.ResolveAsync(caller.Name, recorded, run.Ending).ConfigureAwait(false);
        }
        catch (DaybookException e) when (!run.Ending.IsCancellationRequested)
        {
            throw Retry(recorded, delivery,
                new DaybookException(ErrorCode.Unavailable, $"Its dead letter was not removed: {ExceptionText.Of(e)}", e));
        }
    }

    /// <returns>The error that makes the reaction give up; null if the event was handled.</returns>
    private async ValueTask<Exception?> AttemptAsync(ProjectedEvent projected, Delivery delivery)
    {
        try
        {
            delivery.Attempts++;
            delivery.Erasures = run.Context.Decoder.Erasures;
            if (_attempts?.IsWatched(delivery) == true)
                await _attempts.WatchAsync(projected.Recorded, delivery, CallAsync).ConfigureAwait(false);
            else
                await CallAsync().ConfigureAwait(false);
            return null;
        }
        catch (Exception error)
        {
            run.Ending.ThrowIfCancellationRequested(); // what fails because the run ends says nothing about the event
            if (run.Effect.InBook is { IsHostStopping: true }) // nor does what fails because the host has stopped a service
                await run.WaitForAsync(static () => false, run.Ending).ConfigureAwait(false);
            var isClosing = error is DaybookException { Code: ErrorCode.Closed };
            if (!caller.IsTransient(error) || (!isClosing && IsAtLimit(delivery)))
                return error;
            if (!isClosing && HasLimit)
                _attempts?.NoteFailure(projected.Recorded, delivery);
            throw Retry(projected.Recorded, delivery, error);
        }

        ValueTask CallAsync() => caller.CallAsync(projected, delivery, slots, _checkLease, run.Ending);
    }

    private async ValueTask GiveUpAsync(RecordedEvent recorded, Delivery delivery, Exception error)
    {
        if (delivery.Attempts > 0 && delivery.Erasures != run.Context.Decoder.Erasures && !delivery.HasCrashed)
            error = new DaybookException(ErrorCode.HandlerFailed, ErasedErrors.Text);
        if (policy.Then == GiveUp.Park)
        {
            throw new PoisonEventException(run.Effect.Id.Name, recorded, !caller.IsTransient(error) ? error
                : new DaybookException(
                    ErrorCode.Unavailable, $"It gave up after attempt {delivery.Attempts}: {ExceptionText.Describe(error)}", error));
        }
        try
        {
            var reacting = await caller.BookAsync(run.Ending).ConfigureAwait(false);
            await reacting.DeadLetters.AddAsync(caller.Name, recorded, delivery.Attempts, error, run.Ending).ConfigureAwait(false);
        }
        catch (Exception unstored) when (unstored is not PoisonEventException)
        {
            run.Ending.ThrowIfCancellationRequested();
            throw Retry(recorded, delivery,
                new DaybookException(ErrorCode.Unavailable, $"Its dead letter was not stored: {ExceptionText.Of(unstored)}", unstored));
        }
    }

    /// <summary>A person in the event may have been forgotten while it waited.</summary>
    private async ValueTask<ProjectedEvent> DecodeAgainAsync(ProjectedEvent projected)
    {
        await run.Context.Decoder.PrepareAsync([projected.Recorded], run.Ending).ConfigureAwait(false);
        try
        {
            return projected with { Body = run.Context.Decoder.Decode(projected.Recorded) ?? projected.Body };
        }
        catch (Exception error)
        {
            throw new PoisonEventException(run.Effect.Id.Name, projected.Recorded, error);
        }
    }

    private bool IsAtLimit(Delivery delivery, TimeSpan after = default) =>
        delivery.Attempts >= policy.MaxAttempts || delivery.Lasting(run.Context.Time) + after >= policy.MaxDuration;

    private RetryEventException Retry(RecordedEvent recorded, Delivery delivery, Exception error) =>
        new(run.Effect.Id, recorded, ++delivery.Failures, policy, error);

    private static DaybookException Crashed(Delivery delivery) => new(ErrorCode.HandlerFailed,
        $"The process ended during {delivery.Crashes} attempts at this event. Look for a stack overflow, a native crash, the memory " +
        "limit or a hang in the reaction.");
}
