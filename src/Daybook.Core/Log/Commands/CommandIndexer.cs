using Daybook.Core.Common;
using Daybook.Jobs;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>
/// Decides what an owner does to its command index. It works in two lanes, so that a long merge never delays new ids: one appends runs
/// and merges the small ones, the other does everything else.
/// </summary>
/// <param name="journal">The owner's journal.</param>
/// <param name="runs">Its open runs.</param>
/// <param name="clock">Tells what is past the retention.</param>
/// <param name="scheduler">Runs what waits.</param>
/// <param name="warn">Receives damage that the backfill has skipped.</param>
internal sealed class CommandIndexer(Journal journal, OpenRuns runs, RetentionClock clock, Scheduler scheduler, Action<Exception> warn)
{
    private const long SmallMerge = 1 << 21;

    private readonly IndexEditor _editor = new(journal, runs, clock, scheduler, warn);
    private readonly AsyncLock _appending = new(scheduler);
    private readonly AsyncLock _compacting = new(scheduler);

    /// <summary>The runs that begin before this offset belong to the second lane. It is raised only while the first is locked.</summary>
    private long _claimed;

    private int _truncations; // running or waiting

    /// <summary>Must be offered each entry of the owner.</summary>
    public required AppendedCommands Appended { get; init; }

    /// <summary>Whether the index reaches back to the start of the journal.</summary>
    public bool IsComplete => Index is { } index && index.Start <= journal.Manifest.Start;

    public CommandIndex? Index => journal.Manifest.Commands;

    /// <summary>Indexes what a replay has pushed out of the window, before the partition serves. If there was no index, the new one
    /// <see cref="CommandIndex.IsAdopting"/>.</summary>
    public async ValueTask CloseGapAsync(CommandWindow window, CancellationToken cancellationToken)
    {
        if (window.Count == 0 || (Index is null && window.Count < window.Capacity))
            return;
        var oldest = window.LocationOf(window.Oldest);
        if (FirstUnindexed(window) == window.Oldest)
            await CoverAsync(oldest, oldest, isTakeover: true, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Adds one run before the start of the index. Call it before the partition serves.</summary>
    /// <returns>The number of commands that it has read.</returns>
    public async ValueTask<int> BackfillAsync(CommandIndex index, int enough, CancellationToken cancellationToken)
    {
        var seen = await _editor.BackfillAsync(index, enough, cancellationToken).ConfigureAwait(false);
        await MergeSmallAsync(cancellationToken).ConfigureAwait(false);
        return seen;
    }

    /// <summary>The number of the first command in a window that the index may lack. It reads nothing.</summary>
    public long FirstUnindexed(CommandWindow window)
    {
        for (var (number, last) = (window.Added, Index?.Last); last is not null && number > window.Oldest; number--)
        {
            if (window.LocationOf(number - 1) is var at && at.Entry == last.Entry && at.Ledger == last.Ledger)
                return number;
        }
        return window.Oldest;
    }

    /// <summary>Indexes all commands up to a durable one.</summary>
    /// <param name="oldest">The oldest command of the window, where a new index begins.</param>
    /// <param name="last">The last command that must be indexed.</param>
    /// <param name="isTakeover">Whether a replay may have dropped commands before <paramref name="oldest"/>.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async ValueTask CoverAsync(Location oldest, Location last, bool isTakeover, CancellationToken cancellationToken)
    {
        using var turn = await _appending.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (await journal.Reader.FindLinkAsync(last.Ledger, cancellationToken).ConfigureAwait(false) is null)
            return; // it was truncated
        var entry = (await journal.Reader.ReadAsync(last.Ledger, last.Entry, last.Entry, cancellationToken).ConfigureAwait(false))[0];
        var index = Index ?? await NewIndexAsync(oldest, isTakeover, cancellationToken).ConfigureAwait(false);
        while (index.End < entry.Frame.Next)
        {
            await _editor.ExtendAsync(index, entry, Appended, cancellationToken).ConfigureAwait(false);
            if (Index!.End < entry.Frame.Next)
                await MergeSmallAsync(cancellationToken).ConfigureAwait(false);
            index = Index;
        }
    }

    /// <summary>Merges the newest runs while they are small.</summary>
    public async ValueTask MergeNewestAsync(CancellationToken cancellationToken)
    {
        using var turn = await _appending.EnterAsync(cancellationToken).ConfigureAwait(false);
        await MergeSmallAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Does one step of the second lane: it expires a run, merges some, rebuilds a damaged one, or backfills.</summary>
    /// <returns>False if there was nothing to do.</returns>
    public async ValueTask<bool> CompactAsync(CancellationToken cancellationToken)
    {
        using var turn = await _compacting.EnterAsync(cancellationToken).ConfigureAwait(false);
        return await TryRunAsync(index => NextCompaction(index) ?? NextBackfill(index), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Copies the outcomes of the remembered commands before an offset into their runs, and then has the journal cut.</summary>
    public async ValueTask<T> TruncateAsync<T>(JournalOffset start, Func<ValueTask<T>> cut, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _truncations);
        try
        {
            using var turn = await _compacting.EnterAsync(cancellationToken).ConfigureAwait(false);
            while (await TryRunAsync(Next, cancellationToken).ConfigureAwait(false))
                cancellationToken.ThrowIfCancellationRequested();
            return await cut().ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Decrement(ref _truncations);
        }

        Step? Next(CommandIndex index) => NextBackfill(index) is { } backfill ? NextMerge([.. index.Runs]) ?? backfill
            : index.FirstNeeding(start) is not { } run ? null
            : NextExpiry([run]) ?? NextMerge([.. index.Runs.Where(each => each.HasOutcomes)])
                ?? new Step(run.End, token => _editor.RebuildAsync(run, start, withOutcomes: true, token));
    }

    /// <summary>Applies an editor to the outcomes that have outlived their records. No truncation adds any meanwhile.</summary>
    public async ValueTask EditOutcomesAsync(IRecordEditor editor, CancellationToken cancellationToken)
    {
        using var turn = await EnterToEditAsync(cancellationToken).ConfigureAwait(false);
        var seen = new HashSet<(JournalOffset, JournalOffset)>();
        while (await TryRunAsync(Next, cancellationToken).ConfigureAwait(false))
            cancellationToken.ThrowIfCancellationRequested();

        Step? Next(CommandIndex index) =>
            runs.Current.All.FirstOrDefault(open => open.Run.HasOutcomes && seen.Add((open.Run.From, open.Run.End))) is { } next
                ? new Step(next.Run.End, token => _editor.EditAsync(next, editor, token))
                : null;
    }

    /// <summary>The job that merges reports its own hang. A truncation is not a job, so a wait for one stays watched.</summary>
    private async ValueTask<IDisposable> EnterToEditAsync(CancellationToken cancellationToken)
    {
        using var unwatched = Volatile.Read(ref _truncations) == 0 ? Job.SuspendWatch() : null;
        return await _compacting.EnterAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>What may fail for good comes last, so that it holds up nothing else.</summary>
    private Step? NextCompaction(CommandIndex index) =>
        NextExpiry(index.Runs) ?? NextUptime(index) ?? NextMerge([.. index.Runs]) ?? NextRepair();

    private Step? NextUptime(CommandIndex index) => clock.ShouldStoreUptime(index) ? new Step(default, _editor.StoreUptimeAsync) : null;

    private Step? NextBackfill(CommandIndex index) => index.Start > journal.Manifest.Start
        ? new Step(default, async token => await _editor.BackfillAsync(index, enough: 0, token).ConfigureAwait(false))
        : null;

    private Step? NextRepair() =>
        runs.Current.All.FirstOrDefault(open => open is { Reader.IsDamaged: true, Run.HasOutcomes: false }) is { Run: var damaged }
            ? new Step(damaged.End, token => _editor.RebuildAsync(damaged, damaged.End, withOutcomes: false, token))
            : null;

    private Step? NextExpiry(IEnumerable<CommandRun> candidates) =>
        candidates.FirstOrDefault(run => !run.IsExpired && clock.HasOutlived(run) && (run.Layout.Permanent == 0 || !IsDamaged(run)))
            is { } expired
            ? new Step(expired.End, token => _editor.MergeAsync([expired], expires: true, token))
            : null;

    private Step? NextMerge(CommandRun[] candidates) => ChooseMerge(candidates, long.MaxValue) is [_, ..] merged
        ? new Step(merged.Max(run => run.End), token => _editor.MergeAsync(merged, expires: false, token))
        : null;

    /// <summary>Runs that only wait for uptime are merged at any span of time, or those of short-lived owners would pile up.</summary>
    private CommandRun[] ChooseMerge(IEnumerable<CommandRun> candidates, long mostIds)
    {
        CommandRun[] intact = [.. candidates.Where(run => !IsDamaged(run))];
        return MergePolicy.Choose(intact, clock.Retention, mostIds) is [_, ..] merged ? merged
            : MergePolicy.Choose([.. intact.TakeWhile(run => run.Newest <= clock.Horizon && (run.IsExpired || !clock.HasOutlived(run)))],
                retention: long.MaxValue, mostIds);
    }

    private bool IsDamaged(CommandRun run) => runs.Current.All.Any(open => open.Reader.IsDamaged && open.Run == run);

    private async ValueTask<bool> TryRunAsync(Func<CommandIndex, Step?> choose, CancellationToken cancellationToken)
    {
        Step? step;
        using (await _appending.EnterAsync(cancellationToken).ConfigureAwait(false))
        {
            if (Index is not { } index || (step = choose(index)) is null)
                return false;
            Volatile.Write(ref _claimed, step.End.Value);
        }
        try
        {
            await step.RunAsync(cancellationToken).ConfigureAwait(false);
            return true;
        }
        finally
        {
            Volatile.Write(ref _claimed, 0);
        }
    }

    private async ValueTask MergeSmallAsync(CancellationToken cancellationToken)
    {
        // The claim is read first: once it has ended, the manifest shows its result.
        while (Volatile.Read(ref _claimed) is var claimed && Index is { } index
            && ChooseMerge(index.Runs.Where(run => run.From.Value >= claimed), SmallMerge) is [_, ..] merged)
            await _editor.MergeAsync(merged, expires: false, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<CommandIndex> NewIndexAsync(Location oldest, bool isTakeover, CancellationToken cancellationToken)
    {
        var start = await journal.Reader.FindLinkAsync(oldest.Ledger, cancellationToken).ConfigureAwait(false) is null
            ? journal.Manifest.Start
            : (await journal.Reader.ReadAsync(oldest.Ledger, oldest.Entry, oldest.Entry, cancellationToken).ConfigureAwait(false))[0]
                .Frame.First;
        return new CommandIndex(scheduler.NewRandom().NextInt64(), start, start, [])
        {
            IsAdopting = isTakeover && start > journal.Manifest.Start,
        };
    }

    /// <summary>A change of runs that all begin before an offset.</summary>
    private sealed record Step(JournalOffset End, Func<CancellationToken, ValueTask> RunAsync);
}
