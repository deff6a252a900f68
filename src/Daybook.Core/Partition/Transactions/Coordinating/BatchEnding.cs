namespace Daybook.Core.Partition;

/// <summary>The ways in which a batch ends. Each releases its locks, and has the members that are not done run again.</summary>
internal sealed class BatchEnding(
    PartitionContext context, BranchLocks locks, ActiveBatches active, CommandsInFlight commands, BatchScheduler scheduler)
{
    private const int MaxSharedRestarts = 3;
    private const int MaxRestarts = 100;

    /// <summary>Ends a batch that <see cref="BatchRecorder"/> has recorded.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="prefix">How many of its members are not aborted.</param>
    public void Conclude(TransactionBatch batch, int prefix)
    {
        Release(batch, prefix);
        List<BatchMember>? aborted = null;
        foreach (var member in batch.Members)
        {
            if (member.Status == MemberStatus.Done)
                commands.Remove(member);
            else if (member.Status == MemberStatus.NeedsOwnBatch)
                scheduler.Schedule([member]);
            else
                (aborted ??= []).Add(member);
        }
        if (aborted is not null)
            scheduler.Schedule(aborted);
    }

    /// <summary>A partition is unavailable. The members that need it fail, and the others run again.</summary>
    public void Fail(TransactionBatch batch, PartitionId partition, DaybookException error)
    {
        foreach (var member in AbortFor(batch, partition))
            Fail(member, error);
    }

    /// <summary>A partition has refused a lock or a vote, possibly because of one member. The members that need the partition run again
    /// in two halves, so that in the end an error reaches only a command that gets it alone.</summary>
    public void Refused(TransactionBatch batch, PartitionId partition, DaybookException error)
    {
        var suspects = AbortFor(batch, partition);
        if (batch.Members is [var only])
        {
            Fail(only, error);
            return;
        }
        scheduler.Schedule(suspects[..(suspects.Length / 2)]);
        scheduler.Schedule(suspects[(suspects.Length / 2)..]);
    }

    /// <summary>A partition is slow. Separates the members that need it from those that do not.</summary>
    /// <returns>False if all need it, so that the batch might as well keep waiting.</returns>
    public bool TrySplit(TransactionBatch batch, PartitionId partition)
    {
        if (Array.TrueForAll(batch.Members, member => member.Needs(partition, context.Map)))
            return false;
        scheduler.Schedule(AbortFor(batch, partition));
        return true;
    }

    /// <summary>A batch cannot take its further streams. Its members start again with all that they need, in the global order. They go
    /// before the batch's queue, which would change the states that their keys follow from.</summary>
    public void Restart(TransactionBatch batch)
    {
        List<BatchMember> together = [], exhausted = [];
        foreach (var member in batch.Members)
        {
            var restarts = member.Request is { Widened: not null } request ? ++request.Restarts : 0;
            if (restarts > MaxRestarts && member.Request!.HasLookups)
                exhausted.Add(member);
            else if (restarts > MaxSharedRestarts || member.Status == MemberStatus.NeedsOwnBatch)
                scheduler.Schedule([member]);
            else
                together.Add(member);
        }
        scheduler.Schedule(together);
        Release(batch, prefix: 0);
        foreach (var member in exhausted)
            Fail(member, new DaybookException(ErrorCode.Overloaded, $"'{member.Request.Name}' looked up other busy aggregates in each " +
                $"of {MaxRestarts} attempts; nothing was written. Try again, or name the busiest of them in the command."));
    }

    /// <summary>All members were withdrawn, so its locks would serve nobody.</summary>
    public void Skip(TransactionBatch batch)
    {
        Release(batch, prefix: 0);
        foreach (var member in batch.Members)
            Skip(member);
    }

    /// <summary>Ends a withdrawn command that is in no batch.</summary>
    public void Skip(BatchMember member) => Fail(member, PartitionErrors.WaitedTooLong(context.Id));

    /// <summary>Aborts a batch, and schedules the members that do not need a partition.</summary>
    /// <returns>The members that need it.</returns>
    private BatchMember[] AbortFor(TransactionBatch batch, PartitionId partition)
    {
        Release(batch, prefix: 0);
        var byNeed = batch.Members.ToLookup(member => batch.Members.Length == 1 || member.Needs(partition, context.Map));
        scheduler.Schedule(byNeed[false]);
        return [.. byNeed[true]];
    }

    private void Fail(BatchMember member, DaybookException error)
    {
        foreach (var request in member.TakeFailing(error))
            context.Outbox.Fail(request, error);
        commands.Remove(member);
    }

    private void Release(TransactionBatch batch, int prefix)
    {
        active.Remove(batch);
        scheduler.Ended(batch);
        locks.Release(batch);
        foreach (ref readonly var part in batch.Parts)
        {
            if (part.IsAsked && part.Partition != context.Id)
                Release(batch.Id, part, abortedFrom: batch.Id.Number + prefix);
        }
    }

    /// <summary>A participant keeps its locks until it has resolved all that it prepared, in order. So an abort follows the commits, and
    /// names its first aborted proposal. If there are no commits, it may not have prepared, and then knows only the batch's id.</summary>
    private void Release(TransactionId batch, in TransactionPart part, long abortedFrom)
    {
        var proposals = part.Proposals;
        var commits = 0;
        while (commits < proposals.Length && proposals[commits].Id.Number < abortedFrom)
            commits++;
        if (commits == 0)
        {
            var abort = new DecisionMessage(batch, part.Partition, commit: false);
            if (proposals is [var first, ..] && first.Id != batch)
                abort.Add(first.Id);
            context.Outbox.Send(abort);
        }
        else if (commits < proposals.Length)
        {
            context.Outbox.SendWhenSafe(new DecisionMessage(proposals[commits].Id, part.Partition, commit: false));
        }
    }
}
