using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Jobs;

namespace Daybook.Core.Features;

/// <summary>
/// Takes a book through each <see cref="ClaimStage"/>, and then erases its plain claims. The process that owns the first partition runs it.
/// Every step can be repeated, and <see cref="HashedClaims"/> shows where to continue.
/// </summary>
/// <remarks>It is a job of the process, because the erasure restarts the ownership.</remarks>
internal sealed class ClaimSwitch
{
    /// <summary>The first round has all owners learn the stage. The second outlasts the decisions that they made before.</summary>
    private const int Rounds = 2;

    private readonly Book _book;
    private readonly ClaimSteps _steps;
    private readonly Lazy<Job> _job;
    private readonly Dictionary<string, (BackfillPlace Next, ConflictTally Conflicts)> _backfills = [];
    private volatile bool _isAsked;

    public ClaimSwitch(Book book, ClaimSteps steps, JobSupervisor jobs)
    {
        _book = book;
        _steps = steps;
        _job = new(() => jobs.Start(
            new("plain-claims") { First = NextRun.WhenWoken, Time = book.Removals.Host.Time, StuckAfter = TimeSpan.FromMinutes(2) },
            StepAsync));
    }

    private bool Leads => _book.Engine.Router.Owns(default);

    private StoredBook Storage => _book.Storage.Value!;

    public void StartIfPending()
    {
        if (_steps.IsPending && Leads && _book.Engine.Plan.Seams.IsChecked && !_book.Model.Shapes.IsTrial)
            _job.Value.Wake();
    }

    /// <summary>Starts it for a removal, which may have found the claims of a property that the model lacks.</summary>
    public void Start()
    {
        _isAsked = true;
        _job.Value.Wake();
    }

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken cancellationToken)
    {
        await job.Progress.IdleUntilAsync(_book.Level.AboveAsync(BookLevels.V06, cancellationToken)).ConfigureAwait(false);
        if (!Leads || !(_isAsked || _steps.IsPending))
            return NextRun.WhenWoken;
        var model = _book.Model;
        var erasing = await HashedClaims.ReadAsync(Storage, cancellationToken).ConfigureAwait(false);
        if (erasing is null)
        {
            job.Progress.Begin("giving unique values their hashed claims");
            await SettleAsync(cancellationToken).ConfigureAwait(false);
            foreach (var partition in _book.Checked.All) // an aggregate may be committed later than its claim
                await _book.Checked.ResolvePreparedAsync(partition, cancellationToken).ConfigureAwait(false);
            foreach (var aggregate in model.Aggregates.Where(each => each is { Unique: not null, HoldsPersonalData: false }))
                await BackfillAsync(model, aggregate, cancellationToken).ConfigureAwait(false);
        }
        if (erasing is null || (erasing is [] && _isAsked))
        {
            var found = await EverywhereAsync(ClaimStep.Find, cancellationToken).ConfigureAwait(false);
            erasing = await HashedClaims.AddAsync(Storage, model, found, cancellationToken).ConfigureAwait(false);
        }
        _backfills.Clear();
        await SettleAsync(cancellationToken).ConfigureAwait(false);
        if (erasing.Length > 0 && !await TryEraseAsync(job, erasing, cancellationToken).ConfigureAwait(false))
            return NextRun.Now;
        _isAsked = false;
        return NextRun.WhenWoken;
    }

    private async Task SettleAsync(CancellationToken cancellationToken)
    {
        for (var round = 0; round < Rounds; round++)
            await EverywhereAsync(ClaimStep.Settle, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A later attempt in this process continues it. Another process passes over the claimed values in bulk.</summary>
    private async Task BackfillAsync(BookModel model, AggregateModel aggregate, CancellationToken cancellationToken)
    {
        var book = _book.Checked;
        _backfills.TryAdd(aggregate.Category, (BackfillPlace.Start, new ConflictTally(int.MaxValue)));
        var (next, conflicts) = _backfills[aggregate.Category];
        await new ClaimBackfill(book, model, aggregate, conflicts).RunAsync(next, NoteAsync, cancellationToken).ConfigureAwait(false);
        var unreadable = conflicts.Kept.Where(each => each.Kind == UniqueConflictKind.Unreadable).Select(each => each.Aggregate)
            .ToHashSet();
        if (unreadable.Count > 0)
            await new ClaimWriter(book, model, aggregate).CopyPlainAsync(unreadable, cancellationToken).ConfigureAwait(false);

        Task NoteAsync(BackfillPlace reached)
        {
            _backfills[aggregate.Category] = (reached, conflicts);
            return Task.CompletedTask;
        }
    }

    /// <returns>False if there is more to erase.</returns>
    private async Task<bool> TryEraseAsync(Job job, string[] categories, CancellationToken cancellationToken)
    {
        job.Progress.Begin("erasing the plain claims of unique values");
        var order = ClaimRemoval.OrderOf(categories);
        var isPlaced = await _book.Client.Removals.PlaceAsync(order, cancellationToken).ConfigureAwait(false);
        using (Job.SuspendWatch()) // the job of the removals reports an order that is stuck
            await _book.Client.Removals.WaitAsync(order.Id, cancellationToken).ConfigureAwait(false);
        if (!isPlaced)
            return false;
        var left = await HashedClaims.RemoveAsync(Storage, categories, cancellationToken).ConfigureAwait(false);
        _book.Client.Models.Claims.Erasing = left;
        return left.Length == 0;
    }

    private async Task<string[]> EverywhereAsync(ClaimStep step, CancellationToken cancellationToken)
    {
        var partitions = _book.Client.Partitions;
        var found = await Task.WhenAll(partitions.Map.All.Select(async partition =>
            await partitions.QueryAsync(new ClaimStepQuery(partition, step), cancellationToken).ConfigureAwait(false)))
            .ConfigureAwait(false);
        Job.Heartbeat();
        return [.. found.SelectMany(each => each).Distinct()];
    }
}
