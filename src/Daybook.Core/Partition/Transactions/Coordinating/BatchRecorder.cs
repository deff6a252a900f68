namespace Daybook.Core.Partition;

/// <summary>
/// Records and answers the members of a batch in the order in which they were decided. It stops at the first one that cannot be recorded,
/// because later ones may have seen its events. So the committed members are always a prefix of the batch, even after a crash.
/// </summary>
internal sealed class BatchRecorder(PartitionContext context, Decider decider, Recorder recorder, CommittedTransactions committed)
{
    /// <summary>Call it when all votes are in, or when no member has anything to record.</summary>
    /// <returns>The length of the prefix: the writes of all later members are aborted.</returns>
    public int Record(TransactionBatch batch)
    {
        var members = batch.Members;
        for (var i = 0; i < members.Length; i++)
        {
            if (members[i].Status is MemberStatus.NeedsOwnBatch or MemberStatus.Done)
                continue;
            var canContinue = Conclude(batch, members[i]);
            members[i].Status = MemberStatus.Done;
            if (!canContinue)
                return i;
        }
        return members.Length;
    }

    private bool Conclude(TransactionBatch batch, BatchMember member)
    {
        switch (member.Status)
        {
            case MemberStatus.Accepted or MemberStatus.Rejected:
                return TryRecord(batch, member);
            case MemberStatus.Failed:
                Fail(member, member.Error!);
                break;
            case MemberStatus.NeedsLoad:
                context.Load(member.Request, member.Verdict.Missing);
                break;
            case MemberStatus.Conflicts:
                member.Request.Shrink(); // only a command of one aggregate expects a version, and its conflict is recorded there
                Restart(member);
                break;
            case MemberStatus.NeedsClearance when member.Request.HasLookups:
                member.Request.Shrink(); // other commands take its computed keys meanwhile
                Restart(member);
                break;
            default:
                Restart(member);
                break;
        }
        return true;
    }

    /// <summary>Another attempt of the same command may have been recorded meanwhile.</summary>
    private bool TryRecord(TransactionBatch batch, BatchMember member)
    {
        try
        {
            if (context.History.NeedsLoad(member.Request) || context.Guard?.TryReserve(member.Request) == false)
            {
                Restart(member);
                return false;
            }
            if (context.History.AnswerFromWindow(member.Request))
                return false;
            Record(member, batch.Locked(member.OwnWrites) with { Ranks = member.OwnRanks }, batch.DecidedAt);
            if (batch.Parts.Length > 1 && Crosses(member))
                decider.CountCrossing();
            return true;
        }
        catch (DaybookException e)
        {
            Fail(member, e);
            return false;
        }
        finally
        {
            context.Guard?.Ids.EndReservation();
        }
    }

    /// <summary>A batch can have members that need only this partition, and others that only read elsewhere.</summary>
    private bool Crosses(BatchMember member)
    {
        if (member is { Status: MemberStatus.Accepted, Participants: not [] })
            return true;
        foreach (var target in member.Wanted)
        {
            if (context.Map.Of(target.Stream) != context.Id)
                return true;
        }
        return false;
    }

    private void Record(BatchMember member, LockedWrites own, long time)
    {
        if (member.Status == MemberStatus.Rejected)
            decider.Reject(member.Request, member.Verdict, time);
        else if (member.Participants is [])
            decider.Record(member.Request, member.Verdict.RecordedResult, own, member.ResultVersion, time);
        else
            Commit(member, own, time);
    }

    private void Commit(BatchMember member, LockedWrites own, long time)
    {
        var (request, version) = (member.Request, member.ResultVersion);
        var at = recorder.Decision(member.Id, member.Participants, request, member.Verdict.RecordedResult, own, version, time,
            member.EventCount);
        committed.Add(member.Id, member.Participants);
        decider.Accept(request, at, version);
        decider.Apply(own, at, time);
    }

    /// <summary>The events of earlier commands may have caused the error, so it is reported only once they are durable.</summary>
    private void Fail(BatchMember member, DaybookException error)
    {
        foreach (var request in member.TakeFailing(error))
            context.Outbox.FailWhenDurable(request, error);
    }

    private void Restart(BatchMember member) => context.PendingRedecisions.Enqueue((member.Request, null));
}
