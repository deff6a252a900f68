using Daybook.Core.Consumers;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Jobs;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook;

/// <summary>All consumers of a book: those that run in this process, and those that only have progress in the book. Whatever deletes
/// events, or waits for consumers, asks here.</summary>
internal sealed class RunningRegistry(BookEngine engine) : ConsumerRegistry(() => engine.Storage.Value!)
{
    /// <summary>About ten seconds.</summary>
    private const int LooksForRun = 15;

    /// <summary>How long a subscription may go without progress while something waits for it.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(5);

    private static readonly Backoff s_looks = new(TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(1));

    public SubscriptionWatch Subscriptions =>
        LazyInitializer.EnsureInitialized(ref field, () => new(SubscriptionsAsync, engine.Router, engine.Plan.Time));

    public AbandonedReactions Abandoned => LazyInitializer.EnsureInitialized(ref field, () => new(engine));

    /// <inheritdoc cref="IProjections.Status"/>
    public IReadOnlyList<ProjectionStatus> Status =>
    [
        .. engine.Projections.Sets.SelectMany(set => set.Host?.Status ?? []).Select(engine.DeadLetters.Index.Annotate),
        .. engine.Plan.Features.Status.SelectMany(rows => rows()),
    ];

    /// <summary>What this process has found about subscriptions and their loops, by name.</summary>
    public ILookup<string, string> SubscriptionProblems() => engine.Plan.Jobs.Status()
        .Where(job => job is { IsStuck: true, Name: HeldPartition.EventsJob }).Select(job => (Name: job.Instance!, Problem: job.Problem()))
        .Concat(Subscriptions.Findings.Select(each => (Name: each.Subscription, each.Problem)))
        .ToLookup(each => each.Name, each => each.Problem);

    /// <summary>Changes the record of every subscription. It fails at a damaged one, which a removal must not overlook.</summary>
    public async Task ChangeSubscriptionsAsync(Func<SubscriptionState?, SubscriptionState?> change, CancellationToken token)
    {
        foreach (var name in await Stored.ListSubscriptionsAsync(token).ConfigureAwait(false))
            await new SubscriptionRecord(engine.Local, name).ChangeAsync(change, token).ConfigureAwait(false);
    }

    public async Task DeleteSubscriptionsOfAsync(TenantScope tenant, CancellationToken token) =>
        await Stored.DeleteSubscriptionsAsync(tenant.SubscriptionPrefix, token).ConfigureAwait(false);

    public Task RetireSubscriptionAsync(string name, CancellationToken token) =>
        RetireSubscriptionAsync(name, engine.Plan.Scheduler, engine.Plan.Time, token);

    public override async ValueTask RetireReactionAsync(string name, CancellationToken token)
    {
        var reaction = new ProjectionId(ProgressRecords.WithPrefix(name), 1);
        if (engine.Projections.Models.Reactions.ContainsKey(reaction.Name) || engine.Projections.Registered.Contains(reaction))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"{reaction.Label} is registered in this program. Remove it from the application before you retire it.");
        await engine.Progress.FlushAsync(token).ConfigureAwait(false); // a late write for a removed plugin would undo it
        await base.RetireReactionAsync(name, token).ConfigureAwait(false);
        Abandoned.Wake();
    }

    /// <summary>Finds a consumer that can be paused.</summary>
    /// <exception cref="DaybookException">There is none of that name, or the sink is not open.</exception>
    public async ValueTask<OpenProjection> FindPausableAsync(string name, CancellationToken token)
    {
        var all = new List<OpenProjection>();
        foreach (var models in engine.Projections.Sets.Select(set => set.Models))
        {
            await models.Opening.TriedAsync(token).ConfigureAwait(false);
            all.AddRange(models.Opened().Projections);
        }
        var found = all.Find(each => each.Writer.Projection.Name == name);
        if (found is { CanBePaused: true })
            return found;
        if (found is not null || ProgressRecords.IsSubscription(name))
            throw new DaybookException(ErrorCode.InvalidArgument, $"'{name}' cannot be paused or rewound. " + (found is null
                ? "Your application runs a subscription, so stop its subscribers instead."
                : "It belongs to the engine: timers, redactions or deletions depend on it."));
        var names = all.Where(each => each.CanBePaused).Select(each => $"'{each.Writer.Projection.Name}'").Order(StringComparer.Ordinal);
        throw new DaybookException(ErrorCode.UnknownType,
            $"The book has no projection, reaction or outlet '{name}'. It has: {string.Join(", ", names.DefaultIfEmpty("none"))}.");
    }

    /// <summary>Finds a reaction's run on an owned partition. After a takeover or a pause, it waits briefly for that to start.</summary>
    /// <exception cref="DaybookException">It is no reaction, is not paused although it must be, or has not started.</exception>
    public async ValueTask<RewindableRun> RewindableAsync(string name, PartitionId partition, bool mustBePaused, CancellationToken token)
    {
        if ((await FindPausableAsync(name, token).ConfigureAwait(false)).Writer is not RegisteredReaction reaction)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{name}' is an outlet, and its broker would drop the repeated messages. Add an outlet with another name instead.");
        var plan = engine.Plan;
        for (var looks = 1; looks <= LooksForRun; looks++)
        {
            var feed = engine.Router.OwnerOf(partition).Feed;
            if (mustBePaused && !engine.Progress.Pauses.IsPaused(name))
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"'{name}' is not paused. Call Admin.PauseConsumerAsync(\"{name}\"), and then preview the rewind again.");
            if (reaction.Runs.GetValueOrDefault(partition) is { } run && run.Feed == feed
                && run.IsPaused == engine.Progress.Pauses.IsPaused(name) && (run.IsPaused || !mustBePaused))
                return run;
            await plan.Scheduler.DelayAsync(s_looks.After(looks), plan.Scheduler.RunningClock(plan.Time), token).ConfigureAwait(false);
        }
        throw new DaybookException(ErrorCode.Unavailable, $"'{name}' has not loaded its progress on partition {partition}. " +
            (engine.Projections.StatusOf(reaction.Id, partition).FirstOrDefault()?.Error ?? "Try again."));
    }

    /// <summary>The consumers with a trait that run on an owned partition, once their sinks are open.</summary>
    public async ValueTask<List<ProjectionId>> RunningAsync(ConsumerTraits trait, PartitionId partition, CancellationToken token)
    {
        var found = new List<ProjectionId>();
        foreach (var set in engine.Projections.Sets)
        {
            await set.OpenedAsync(partition, token).ConfigureAwait(false);
            found.AddRange(set.Models.Opened().Projections.Where(each => each.Kind.Has(trait)).Select(each => each.Writer.Projection));
        }
        return found;
    }

    /// <summary>Waits until they have handled a record and all before it, and keep that through a power loss.</summary>
    public async ValueTask SettleAsync(ConsumerTraits trait, Position last, CancellationToken cancellationToken)
    {
        foreach (var (name, _) in await RunningAsync(trait, last.Partition, cancellationToken).ConfigureAwait(false))
        {
            var host = engine.Projections.SetOf(name).Models.Opened().Host;
            await host.SettleAsync(name, last.Partition, last, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Waits until events before an offset may be deleted.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="next">The offset.</param>
    /// <param name="expiry">Which events are deleted; null for all.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: one that does not run here needs them.</exception>
    public ValueTask ReleaseAsync(PartitionId partition, JournalOffset next, IExpiresEvents? expiry, CancellationToken cancellationToken) =>
        engine.Router.Closing.EndsAsync(async token =>
        {
            await ReleaseHostedAsync(partition, next, expiry is null ? ConsumerTraits.IsRegistered : ConsumerTraits.HoldsExpiry, token)
                .ConfigureAwait(false);
            foreach (var each in await SubscriptionsAsync(token).ConfigureAwait(false))
            {
                if (each.Filter?.StreamPrefix is not { } prefix || expiry?.Expires(prefix) != false)
                    await RequireAsync(each, partition, next, token).ConfigureAwait(false);
            }
        }, cancellationToken);

    /// <summary>The same for a truncation. A subscription may run only now and then, so it need not have read what stays.</summary>
    public ValueTask ReleaseAsync(PartitionOwner owner, TruncationPlan plan, CancellationToken cancellationToken) =>
        engine.Router.Closing.EndsAsync(async token =>
        {
            await ReleaseHostedAsync(owner.Id, plan.Recorded, ConsumerTraits.IsRegistered, token).ConfigureAwait(false);
            var behind = (await SubscriptionsAsync(token).ConfigureAwait(false)).FindAll(each => each.NextIn(owner.Id) < plan.Recorded);
            if (behind.Count == 0)
                return;
            var needed = await LateCommits.EndOfCutAsync(owner.Journal.Reader, plan.Start, plan.Recorded, token).ConfigureAwait(false);
            foreach (var each in behind)
                await RequireAsync(each, owner.Id, needed, token).ConfigureAwait(false);
        }, cancellationToken);

    /// <summary>Waits for a subscription to reach an offset, for as long as it has a subscriber and makes progress.</summary>
    /// <returns>The offset at which it has stopped; null if it has arrived, or was retired.</returns>
    public async ValueTask<JournalOffset?> FollowAsync(
        StoredSubscription subscription, PartitionId partition, JournalOffset next, CancellationToken token)
    {
        var clock = engine.Plan.Scheduler.RunningClock(engine.Plan.Time);
        var movedAt = clock.GetTimestamp();
        var now = subscription;
        for (var looks = 1; now?.NextIn(partition) is { } reached && reached < next; looks++)
        {
            if (now.State.Members.Count == 0 || clock.GetElapsedTime(movedAt) >= s_patience)
                return reached;
            Subscriber.SaveNow(engine.Plan.Jobs, now.Name);
            await engine.Plan.Scheduler.DelayAsync(s_looks.After(looks), clock, token).ConfigureAwait(false);
            Job.Heartbeat();
            now = await FindSubscriptionAsync(now.Name, token).ConfigureAwait(false);
            if (now?.NextIn(partition) > reached)
                movedAt = clock.GetTimestamp();
        }
        return null;
    }

    /// <summary>Waits until the record of a subscription has passed a position.</summary>
    public async ValueTask WaitForSubscriptionAsync(string name, Position position, CancellationToken cancellationToken)
    {
        for (var (record, looks) = (new SubscriptionRecord(engine.Local, name), 1); ; looks++)
        {
            var state = await record.ReadAsync(cancellationToken).ConfigureAwait(false) ?? throw new DaybookException(
                ErrorCode.UnknownType,
                $"The book has no subscription '{name}'. It is created when its first subscriber starts, in that subscriber's tenant.");
            if (!(new StoredSubscription(name, state).NextIn(position.Partition) <= position.Offset))
                return;
            var (plan, before) = (engine.Plan, engine.Plan.Time.GetTimestamp());
            await plan.Scheduler.DelayAsync(s_looks.After(looks), plan.Scheduler.RunningClock(plan.Time), cancellationToken)
                .ConfigureAwait(false);
            if (plan.Time.GetTimestamp() == before) // a test has stopped the clock
                Subscriber.SaveNow(plan.Jobs, name);
        }
    }

    private async Task ReleaseHostedAsync(PartitionId partition, JournalOffset next, ConsumerTraits holding, CancellationToken token)
    {
        var running = await RunningAsync(ConsumerTraits.IsRegistered, partition, token).ConfigureAwait(false);
        RequirePausedProjections(running);
        await SettleAsync(holding, new(partition, next.Plus(-1)), token).ConfigureAwait(false);
        running.Add(FailedTimers.Id); // its events never expire, and the TimerCarrier checks a cut for them
        await RequireReactionsAsync(partition, next, running, token).ConfigureAwait(false);
    }

    private async Task RequireAsync(StoredSubscription subscription, PartitionId partition, JournalOffset next, CancellationToken token)
    {
        if (await FollowAsync(subscription, partition, next, token).ConfigureAwait(false) is { } reached)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Subscription '{subscription.Name}' has not read partition {partition} from offset {reached} on, so no events were " +
                $"deleted. Run it, or retire it with Admin.RetireSubscriptionAsync or 'daybook subscriptions retire {subscription.Name}'.");
    }

    /// <summary>The book does not have a projection's checkpoint, so only a program that runs it can tell which events it needs.</summary>
    private void RequirePausedProjections(List<ProjectionId> running)
    {
        var paused = engine.Progress.Pauses.Names.Where(name => !name.StartsWith(ProjectionId.ReactionPrefix, StringComparison.Ordinal));
        if (paused.FirstOrDefault(name => running.TrueForAll(id => id.Name != name)) is { } missing)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Projection '{missing}' is paused, and this program does not run it, so no events were deleted. Register it, or " +
                $"call Admin.ResumeConsumerAsync(\"{missing}\") if it no longer needs them.");
    }

    private async Task RequireReactionsAsync(PartitionId partition, JournalOffset next, List<ProjectionId> running, CancellationToken token)
    {
        var records = Stored.Progress;
        var all = await records.ListAsync(token).ConfigureAwait(false);
        foreach (var (reaction, _) in all.Where(each => each.Partition == partition && running.All(id => id.Name != each.Reaction)))
        {
            if (await records.ReadAsync(reaction, partition, token).ConfigureAwait(false) is { IsRetired: false } state
                && (state.IsTentative ? default : state.Next) is var handled && handled < next) // the sink may have an earlier start
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"{new ProjectionId(reaction, 1).Label} has not handled the events of partition {partition} from offset {handled} " +
                    "on, and this program does not run it, so no events were deleted. Register it again, or retire it permanently with " +
                    "Admin.RetireReactionAsync or 'daybook reactions retire'.");
        }
    }
}
