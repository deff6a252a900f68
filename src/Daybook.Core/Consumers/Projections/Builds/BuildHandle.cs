using Daybook.Core.Rpc;
using Daybook.Jobs;

namespace Daybook.Projections;

/// <summary>
/// One build in one process. A call names the partition's job at which it has arrived, and the handle passes it to the runner that applies
/// that partition: the job's own, the lead partition's in this process, or one in another process. Thread-safe.
/// </summary>
/// <param name="order">Null unless the sink decides whether the build follows the book's order.</param>
internal sealed class BuildHandle(BuildOrder? order)
{
    private readonly Lock _lock = new();
    private volatile RunnerJob? _lead;
    private int _unsent; // operators' commands that are on their way to another process

    public BuildOrder? Order => order;

    public StatusPolls Polls { get; } = new();

    /// <summary>The job that runs all partitions; null if it is in another process, or in none.</summary>
    public RunnerJob? Lead => _lead is { IsLeading: true } lead ? lead : null;

    /// <summary>The partition that leads the build. It is the first one if there is none, or it is not known yet.</summary>
    public PartitionId LeadPartition => order?.Lead?.Partition ?? OrderedSource.First;

    /// <summary>Whether this process can resume the build on partitions that it does not own.</summary>
    public bool ResumesAnyPartition => order is { IsOrdered: true } && (order.Rule.StopsAsAWhole || Lead is not null);

    /// <summary>Notes a job that begins to run all partitions. A former lead that begins late must not displace its successor.</summary>
    public void NoteLeading(RunnerJob job)
    {
        lock (_lock)
        {
            if (job.Partition == LeadPartition)
                _lead = job;
        }
        order?.Wake();
    }

    /// <summary>The runner in this process that applies a job's partition; null if there is none.</summary>
    public ProjectionRunner? RunnerOf(RunnerJob at) => at.Role.Runner ?? Lead?.Role.Runner;

    /// <summary>The build's status on a job's partition.</summary>
    public ProjectionStatus StatusOf(RunnerJob at) => StatusOf(at.Role, at.Partition);

    /// <inheritdoc cref="ProjectionRunner.HasCaughtUp"/>
    public bool HasCaughtUp(RunnerJob at)
    {
        var role = at.Role;
        return role.HadCaughtUp || (role.Runner?.HasCaughtUp ?? (Lead is { } lead ? HasCaughtUp(lead) : role.Link!.HasCaughtUp));
    }

    /// <summary>Like <see cref="ProjectionRunner.WaitAsync"/>, but it outlasts restarts and moves of the runner.</summary>
    public async Task WaitAsync(RunnerJob at, Position position, bool untilReleased, CancellationToken cancellationToken)
    {
        while (true)
        {
            var role = at.Role;
            try
            {
                await (role.Runner?.WaitAsync(position, untilReleased, cancellationToken)
                    ?? WaitAtLeadAsync(role.Link!, position, untilReleased, cancellationToken)).ConfigureAwait(false);
                return;
            }
            catch (DaybookException) when (role != at.Role && (at.IsLeading || position.Partition == at.Partition))
            {
                // The next role continues from what is stored.
            }
        }
    }

    /// <inheritdoc cref="ProjectionRunner.Resume"/>
    public void Resume(RunnerJob at, PartitionId partition, Position? skip)
    {
        var role = Serving(at.Role);
        if (role.Runner is null)
            role.Link!.Resume(skip);
        else if (role.Parked?.TryResume(partition, skip) != true)
            role.Runner.Resume(skip);
    }

    /// <summary>Waits until the lead has the commands from this process, so that no wait overtakes a retry.</summary>
    public ValueTask SentAsync(CancellationToken cancellationToken) =>
        Volatile.Read(ref _unsent) == 0 ? default : order!.WaitAsync(() => Volatile.Read(ref _unsent) == 0, cancellationToken);

    public void CountUnsent(int change)
    {
        if (Interlocked.Add(ref _unsent, change) == 0)
            order!.Wake();
    }

    /// <inheritdoc cref="IProjections.AcceptIncompleteAsync"/>
    public async ValueTask AcceptIncompleteAsync(RunnerJob at, CancellationToken cancellationToken)
    {
        if (Serving(at.Role).Setup.Completeness is not { } completeness)
            return;
        await completeness.AcceptAsync(cancellationToken).ConfigureAwait(false);
        var role = Serving(at.Role);
        role.Runner?.ResumeAfterTruncation();
        role.Link?.Queue(RunnerCommand.Accept, null);
    }

    /// <inheritdoc cref="OrderedBuildRpc"/>
    public async ValueTask<ProjectionStatus?> CarryOutAsync(RunnerCommand command, Position position, CancellationToken cancellationToken)
    {
        if (Lead is not { } lead)
            return null;
        switch (command)
        {
            case RunnerCommand.Wait or RunnerCommand.Settle:
                await WaitAsync(lead, position, command == RunnerCommand.Settle, cancellationToken).ConfigureAwait(false);
                break;
            case RunnerCommand.Retry or RunnerCommand.Skip:
                Resume(lead, position.Partition, command == RunnerCommand.Skip ? position : null);
                break;
            case RunnerCommand.Accept:
                await AcceptIncompleteAsync(lead, cancellationToken).ConfigureAwait(false);
                break;
        }
        return StatusOf(lead.Role, position.Partition);
    }

    private RunnerRole Serving(RunnerRole role) => role.Runner is null ? Lead?.Role ?? role : role;

    /// <summary>A role that is about to be replaced must not look as if it had reached a resumed partition's end.</summary>
    private ProjectionStatus StatusOf(RunnerRole role, PartitionId partition)
    {
        var serving = Serving(role);
        var status = serving.Runner is { } runner ? runner.Merged?.StatusOf(partition) ?? runner.Status : serving.Link!.Status;
        if ((role.IsOver || serving.IsOver) && status.State == ProjectionState.Running)
            status = status with { State = ProjectionState.Starting };
        return role.Link?.Describe(status) ?? status;
    }

    private async Task WaitAtLeadAsync(RemoteLead link, Position position, bool untilReleased, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, link.Ended);
        using var unwatched = Job.SuspendWatch();
        try
        {
            while (!await TryWaitAtLeadAsync(link, position, untilReleased, either.Token).ConfigureAwait(false))
                either.Token.ThrowIfCancellationRequested();
        }
        catch (OperationCanceledException) when (either.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw RunnerErrors.Halted(link.Describe(link.Status), null);
        }
    }

    /// <returns>False if the build has no runner at the moment, or another one.</returns>
    private async Task<bool> TryWaitAtLeadAsync(RemoteLead link, Position position, bool untilReleased, CancellationToken token)
    {
        await order!.WaitAsync(() => link.IsSpread || Lead is not null, token).ConfigureAwait(false);
        if (Lead is not { } lead)
            return link.IsSpread && await link.TryWaitAsync(position, untilReleased, token).ConfigureAwait(false);
        try
        {
            await WaitAsync(lead, position, untilReleased, token).ConfigureAwait(false);
            return true;
        }
        catch (DaybookException) when (lead != Lead)
        {
            return false;
        }
    }
}
