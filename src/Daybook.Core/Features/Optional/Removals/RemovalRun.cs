using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Jobs;

namespace Daybook.Core.Features;

/// <summary>
/// Carries out an order in one partition, up to the purge. It rewrites the journal, restarts the owner, and then replaces all that the
/// earlier owner may have derived from the old records. Until that is done, the new owner does not trust the affected stored states, so it
/// cannot spread them. After a crash or a change of owner, the steps continue from the stored progress with another restart.
/// </summary>
/// <remarks>That happens once the other <see cref="Removal.Sources"/> have new states. Until then a source takes a first round that only
/// replaces its own, and any other partition waits.</remarks>
/// <param name="order">The order.</param>
/// <param name="removal">What it removes here.</param>
/// <param name="context">The partition.</param>
/// <param name="store">Keeps the progress.</param>
internal sealed class RemovalRun(RemovalOrder order, Removal removal, RemovalContext context, RemovalStore store) : IDisposable
{
    /// <summary>So many attempts take a few seconds.</summary>
    private const int FailuresUntilStuck = 8;

    private static readonly TimeSpan s_mergePause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_stretch = TimeSpan.FromMilliseconds(50);

    private Epoch? _lastTrusting; // the last owner here that may have loaded stale states
    private long _rested;
    private int _failures;
    private bool _isLastRound, _hasBegun;

    public RemovalOrder Order => order;

    /// <summary>What was stored last.</summary>
    public RemovalProgress Progress { get; private set; } = new(order.Token);

    /// <summary>The last error, if several attempts in a row have failed.</summary>
    public string? WhyStuck { get; private set; }

    /// <summary>Receives the progress.</summary>
    public required Job Job { get; init; }

    /// <inheritdoc cref="FeatureParts.Places"/>
    public required IReadOnlyList<IDataPlace> Places { get; init; }

    /// <summary>Whether it waits for the states of another partition.</summary>
    public bool IsWaiting { get; private set; }

    private long Bytes => LedgerRewrite.StretchBytes + removal.Bytes;

    private ReportingEditor Editor => new(removal, Job.Progress);

    /// <param name="all">The stored progress of all partitions.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async ValueTask RunAsync(RemovalProgress[] all, CancellationToken cancellationToken)
    {
        Progress = all[context.Partition.Value];
        var pending = removal.Sources.Where(each => all[each.Value] is { Step: < RemovalStep.Purge, HasNewStates: false }).ToList();
        var isLastRound = pending.TrueForAll(each => each == context.Partition);
        if (isLastRound != _isLastRound)
            (_isLastRound, _lastTrusting) = (isLastRound, null);
        IsWaiting = !isLastRound && !pending.Contains(context.Partition);
        if (!IsWaiting)
            await TakeRoundAsync(cancellationToken).ConfigureAwait(false);
        else if (!_hasBegun || Progress.Error is not null)
            await AsOwnerAsync(context.Owner, BeginAsync, cancellationToken).ConfigureAwait(false);
        IsWaiting = !isLastRound;
    }

    /// <param name="error">Why it failed; null if it succeeded.</param>
    public void NoteAttempt(string? error)
    {
        _failures = error is null ? 0 : _failures + 1;
        WhyStuck = _failures >= FailuresUntilStuck ? error : null;
    }

    /// <summary>Has the stored states trusted again.</summary>
    public void Dispose() => context.Host.Services.Stale.TryRemove(new(context.Partition, removal));

    private static async ValueTask AsOwnerAsync(
        PartitionOwner owner, Func<PartitionOwner, CancellationToken, ValueTask> step, CancellationToken cancellationToken)
    {
        using var owning = CancellationTokenSource.CreateLinkedTokenSource(owner.Ended, cancellationToken);
        await step(owner, owning.Token).ConfigureAwait(false);
    }

    private async ValueTask TakeRoundAsync(CancellationToken cancellationToken)
    {
        if (Progress.Step == RemovalStep.Journal)
            await AsOwnerAsync(context.Owner, removal.EditsRecords ? EditJournalAsync : EditPlacesAsync, cancellationToken)
                .ConfigureAwait(false);
        if (Progress.Step != RemovalStep.Derived)
            return;
        context.Host.Services.Stale[context.Partition] = removal;
        var owner = context.Owner;
        if (owner.Journal.Epoch <= (_lastTrusting ??= owner.Journal.Epoch))
            owner = await context.RestartAsync(cancellationToken).ConfigureAwait(false);
        await AsOwnerAsync(owner, EditDerivedAsync, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask BeginAsync(PartitionOwner owner, CancellationToken cancellationToken)
    {
        await removal.BeginAsync(cancellationToken).ConfigureAwait(false);
        if (IsWaiting && Progress.Error is not null)
            await SaveAsync(Progress, cancellationToken).ConfigureAwait(false);
        _hasBegun = true;
    }

    private async ValueTask EditPlacesAsync(PartitionOwner owner, CancellationToken cancellationToken)
    {
        await BeginAsync(owner, cancellationToken).ConfigureAwait(false);
        await removal.EndAsync(cancellationToken).ConfigureAwait(false);
        foreach (var place in Places)
            await place.EditAsync(owner, removal, cancellationToken).ConfigureAwait(false);
        await SaveAsync(Progress with { Step = RemovalStep.Purge }, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask EditJournalAsync(PartitionOwner owner, CancellationToken cancellationToken)
    {
        await BeginAsync(owner, cancellationToken).ConfigureAwait(false);
        var rolled = new ReadRequest(owner.OwnStream, null); // a roll holds all later requests back
        owner.Post(new LedgerAged());
        owner.Post(rolled);
        await rolled.AnswerAsync(cancellationToken).ConfigureAwait(false);
        await EditLedgersAsync(owner, cancellationToken).ConfigureAwait(false);
        await SaveAsync(Progress with { Step = RemovalStep.Derived }, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask EditDerivedAsync(PartitionOwner owner, CancellationToken cancellationToken)
    {
        await EditLedgersAsync(owner, cancellationToken).ConfigureAwait(false);
        context.Host.Services.Models.NoteRemoval();
        await EditHeadsAsync(owner, cancellationToken).ConfigureAwait(false);
        if (!_isLastRound)
        {
            await SaveAsync(Progress with { Step = RemovalStep.Journal, HasNewStates = true }, cancellationToken).ConfigureAwait(false);
            return;
        }
        await owner.Index.EditOutcomesAsync(Editor, cancellationToken).ConfigureAwait(false); // waits for a truncation
        await new TimerLedgerEdit(owner.Journal, removal).RunAsync(cancellationToken).ConfigureAwait(false);
        await removal.EndAsync(cancellationToken).ConfigureAwait(false);
        foreach (var place in Places)
            await place.EditAsync(owner, removal, cancellationToken).ConfigureAwait(false);
        context.Host.Services.Models.NoteRemoval(); // for the copies in dead letters
        await owner.Journal.DeleteReplacedAsync(cancellationToken).ConfigureAwait(false); // fails if there is a later owner
        await SaveAsync(Progress with { Step = RemovalStep.Purge }, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Edits the closed ledgers that the progress has not passed.</summary>
    private async ValueTask EditLedgersAsync(PartitionOwner owner, CancellationToken cancellationToken)
    {
        var ledgers = (await owner.Journal.Reader.WholeAsync(cancellationToken).ConfigureAwait(false)).Ledgers;
        var edit = new LedgerEdit(owner.Journal, removal, PaceAsync);
        using var grant = context.Host.Book.MemoryAccount.Holder("removals").Take(Bytes, Bytes);
        Job.Pace.Begin();
        _rested = context.Host.Time.GetTimestamp();
        foreach (var (link, end) in ledgers.Zip(ledgers.Skip(1).Select(next => next.First)))
        {
            if (end.Value <= Progress.Next || end == link.First)
                continue;
            await edit.RunAsync(link, end, cancellationToken).ConfigureAwait(false);
            grant.Resize(Bytes);
            await SaveAsync(Progress with { Next = end.Value, End = ledgers[^1].First.Value }, cancellationToken).ConfigureAwait(false);
            await PaceAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Edits the runs with the flushes up to now. A run that is being merged is edited as part of the result.</summary>
    private async ValueTask EditHeadsAsync(PartitionOwner owner, CancellationToken cancellationToken)
    {
        var last = owner.Journal.Manifest.Heads?.Runs[^1].Last ?? 0;
        for (var next = 1L; next <= last && owner.Heads.Indexer.Open.Current.All.LastOrDefault(open => open.Run.Last >= next) is { } run;)
        {
            if (await owner.Heads.TryEditAsync(run, Editor.EditHead, cancellationToken).ConfigureAwait(false))
            {
                next = run.Run.Last + 1;
                continue;
            }
            Job.Progress.Heartbeat(); // the job that merges reports a merge that hangs
            await context.Host.Scheduler.DelayAsync(s_mergePause, context.Host.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    private async ValueTask PaceAsync(CancellationToken cancellationToken)
    {
        if (context.Host.Time.GetElapsedTime(_rested) < s_stretch)
            return;
        await Job.Pace.RestAsync(cancellationToken).ConfigureAwait(false);
        _rested = context.Host.Time.GetTimestamp();
    }

    private async ValueTask SaveAsync(RemovalProgress progress, CancellationToken cancellationToken)
    {
        await store.SaveAsync(order, context.Partition, progress with { Error = null }, cancellationToken).ConfigureAwait(false);
        Progress = progress with { Error = null };
        Job.Progress.Advance(progress.Next, progress.End);
    }
}
