using Daybook.Core.Log;
using Daybook.Jobs;

namespace Daybook.Core.Consumers;

/// <summary>
/// One of those that share a subscription. Each second it looks at the record: it notes there that it lives and what is done, takes free
/// partitions up to its share, and lets go of what is above it. One that was silent for a session has its partitions taken away.
/// </summary>
internal sealed class Subscriber : IAsyncDisposable
{
    /// <summary>A loop that is busy with one event for longer hangs, and is as good as gone.</summary>
    private static readonly TimeSpan s_hanging = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_look = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_beat = TimeSpan.FromSeconds(3);

    private readonly SubscriptionContext _context;
    private readonly EventSelection _selection;
    private readonly LeftNotes _notes;
    private readonly CancellationToken _stopping;
    private readonly Dictionary<PartitionId, HeldPartition> _held = [];
    private readonly Dictionary<string, (long Beat, long Since)> _seen = [];
    private Job _job = null!;

    private Subscriber(SubscriptionContext context, EventSelection selection, CancellationToken stopping) =>
        (_context, _selection, _notes, _stopping) = (context, selection, new(context, selection.Partitions), stopping);

    /// <summary>Begins to share a subscription.</summary>
    /// <param name="context">Which.</param>
    /// <param name="selection">Its filter.</param>
    /// <param name="first">What the record holds if there is none.</param>
    /// <param name="cancellationToken">Stops waiting; later it tells the loop to stop.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the others have another filter.</exception>
    public static async ValueTask<Subscriber> JoinAsync(
        SubscriptionContext context, EventSelection selection, SubscriptionState first, CancellationToken cancellationToken)
    {
        var subscriber = new Subscriber(context, selection, cancellationToken);
        var joined = await context.Record.ChangeAsync(
            found => subscriber.Renew(found is null ? first
                : subscriber.Checked(found) with { Filter = first.Filter, GroupPartition = first.GroupPartition }),
            cancellationToken).ConfigureAwait(false);
        subscriber.Keep(joined!);
        subscriber._job = context.Jobs.Start(
            context.OptionsOf("subscription") with { First = NextRun.After(s_look) }, subscriber.StepAsync, context.Closing);
        return subscriber;
    }

    /// <summary>Has the subscribers of a name in this process save their progress, without waiting for the clock.</summary>
    public static void SaveNow(JobSupervisor jobs, string name)
    {
        foreach (var job in jobs.All.Where(each => each.Options.Name == "subscription" && each.Options.Instance == name))
            job.Wake();
    }

    /// <summary>Lets go of all partitions; what is done is noted, and so is an attempt that the loop did not finish.</summary>
    public async ValueTask DisposeAsync()
    {
        await _job.DisposeAsync().ConfigureAwait(false);
        foreach (var held in _held.Values)
            await held.DisposeAsync().ConfigureAwait(false);
        await _notes.DisposeAsync().ConfigureAwait(false);
        try
        {
            if (_context.Handover.InHand is { } run)
                await run.AbandonAsync(isStopped: _stopping.IsCancellationRequested).ConfigureAwait(false);
            await _context.TryChangeAsync(found => (_selection.CanContinue(found.Filter) ? WithProgress(found, found) : found)
                .Without(member => member.Id == _context.Member)).ConfigureAwait(false);
        }
        catch (DaybookException)
        {
            // The others notice after a session that it is gone.
        }
    }

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken cancellationToken)
    {
        try
        {
            if (_context.Handover.Busy >= s_hanging)
                return NextRun.Blocked("Its loop hangs at one event, so other subscribers may take its partitions.", s_look);
            if (await _context.TryChangeAsync(Look).ConfigureAwait(false) is not { } state)
                return NextRun.Blocked("Its record cannot be read or written, so it gets no events. Check the coordinator.", s_look);
            Keep(state);
            // The owners of the partitions report those that have become dead letters.
            return state.Parked.Count(parked => !parked.IsReplaying) is > 0 and var count
                ? NextRun.Blocked(ParkedEvents.Describe([(_context.Record.Name, count)]), s_look)
                : NextRun.After(s_look);
        }
        catch (DaybookException e)
        {
            _context.Handover.Fail(e);
            return NextRun.Done;
        }
    }

    private SubscriptionState Look(SubscriptionState found)
    {
        Keep(Checked(found));
        return Renew(found);
    }

    /// <summary>A subscriber that lacks a type of the subscription must not take part: it would mark those events as done.</summary>
    private SubscriptionState Checked(SubscriptionState found) => _selection.CanContinue(found.Filter) ? found
        : throw new DaybookException(ErrorCode.InvalidArgument,
            $"The subscription '{_context.Record.Name}' was created for {found.Filter}, not for {_selection.Stored}; use the same " +
            "filter, or another name. You can add types to a filter, but remove a type only if it is ignored or upcast to one of the " +
            "others.");

    /// <summary>Begins with the partitions that it holds now, and ends with those that it has lost.</summary>
    private void Keep(SubscriptionState state)
    {
        var mine = state.Find(_context.Member)?.Partitions.Select(partition => new PartitionId(partition)).ToArray() ?? [];
        foreach (var lost in _held.Keys.Except(mine).ToArray())
        {
            _held.Remove(lost, out var held);
            _job.Attach(held!.DisposeAsync().AsTask());
        }
        var position = BookPosition.Parse(state.Position);
        foreach (var taken in mine.Except(_held.Keys).ToArray())
            _held.Add(taken, new HeldPartition(_context, taken, position, state));
        foreach (var held in _held.Values)
            held.Follow(state);
        _notes.Follow(state);
        _context.Handover.Order(state.Members is [_] ? _held.Values : []);
        if (state.Find(_context.Member) is { } me)
            _context.Handover.Renew(me.Beat);
    }

    /// <summary>What the record should hold next; the same when nothing has changed.</summary>
    private SubscriptionState Renew(SubscriptionState found)
    {
        var living = found.Members.Where(IsGone).Aggregate(found, (state, gone) => state.Crashed(gone));
        var before = living.Find(_context.Member);
        var me = new SubscriptionMember(_context.Member, _context.Time.GetTimestamp(), before?.Partitions ?? []);
        me = me with { Partitions = Share(living.With(me)), Attempt = _context.Handover.Attempt };
        var next = WithProgress(living.With(me), found);
        var isSame = before is not null && living == found && next.Position == found.Position && next.Attempts == found.Attempts
            && me.Partitions.SequenceEqual(before.Partitions) && me.Attempt == before.Attempt;
        return isSame && _context.Time.GetElapsedTime(before!.Beat) < s_beat ? found : next.WithoutOldReplays(_context.Time.GetUtcNow());
    }

    private int[] Share(SubscriptionState state)
    {
        var share = state.ShareOf(_context.Member, _selection.Partitions.Count);
        var (kept, surplus) = (new List<int>(), _held.Count - share);
        foreach (var (partition, held) in _held)
        {
            if (_context.Handover.Pause(held, surplus > 0))
                surplus--;
            else
                kept.Add(partition.Value);
        }
        var free = _selection.Partitions.Select(partition => partition.Value)
            .Except(state.Members.SelectMany(member => member.Partitions));
        return [.. kept, .. free.Take(share - kept.Count)];
    }

    /// <summary>Adds what is done and what has failed in the partitions that it holds according to the record that was found.</summary>
    private SubscriptionState WithProgress(SubscriptionState state, SubscriptionState found)
    {
        var mine = _held.Where(held => found.Holds(_context.Member, held.Key)).ToArray();
        return mine.Aggregate(
            state.Passed(mine.Select(held => KeyValuePair.Create(held.Key, held.Value.Place))),
            (next, held) => next.Attempted(held.Key, held.Value.Attempts.All));
    }

    /// <summary>Measured by its own clock, from when it first saw the last sign of life.</summary>
    private bool IsGone(SubscriptionMember member)
    {
        if (member.Id == _context.Member)
            return false;
        if (!_seen.TryGetValue(member.Id, out var seen) || seen.Beat != member.Beat)
            _seen[member.Id] = seen = (member.Beat, _context.Time.GetTimestamp());
        return _context.Time.GetElapsedTime(seen.Since) > Handover.Session;
    }
}
