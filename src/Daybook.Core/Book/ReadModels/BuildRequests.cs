using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook;

/// <summary>Answers what other processes ask of the builds and ordered side effects of this one.</summary>
/// <param name="projections">The consumers of this process.</param>
/// <param name="closing">Ends all waits.</param>
internal sealed class BuildRequests(BookProjections projections, BookClosing closing) : IRunningBuilds
{
    public PartitionId LeadOf(string projection) => projections.Models.Plan.Site.Leads?.Find(projection)?.Partition ?? default;

    public async ValueTask<Reached> ReachAsync(PartitionId asked, ProjectionId projection, BuildTarget target, CancellationToken token)
    {
        if (Find(projection, BuildCall.Current) is not { } build)
            return new(asked, null);
        if (build.Running is not LocalBuild)
            return new(build.Order?.Lead?.Partition ?? asked, null);
        var host = projections.SetOf(projection.Name).Host!;
        var stored = await closing.EndsAsync(
            (name, ending) => host.ReachAsync(name, target, ending), projection.Name, token).ConfigureAwait(false);
        if (target.IsQuery && build.Context.Missed.TryGetValue(projection.Name, out var missed))
            throw new DaybookException(ErrorCode.Unavailable, missed.Describe(build.Writer.Projection));
        return new(asked, stored);
    }

    public async ValueTask<ProjectionStatus?> CarryOutAsync(BuildCall call, CancellationToken cancellationToken)
    {
        if (Find(call.Projection, call.Build) is not { Running: LocalBuild { Site.IsLive: true } local })
            return null;
        var position = call.Position;
        await closing.EndsAsync(async token =>
        {
            if (call.IsForCommand)
                await ReachAsync(default, call.Projection, BuildTarget.Command(position), token).ConfigureAwait(false);
            else if (call.Command is RunnerCommand.Wait or RunnerCommand.Settle)
                await local.ReachAsync(TargetOf(call.Command, position), token).ConfigureAwait(false);
            else if (call.Command is RunnerCommand.Retry or RunnerCommand.Skip)
                local.Resume(position.Partition, call.Command == RunnerCommand.Skip ? position : null);
            else if (call.Command is RunnerCommand.Accept)
                await local.AcceptIncompleteAsync(local.Site, token).ConfigureAwait(false);
        }, cancellationToken).ConfigureAwait(false);
        return local.StatusOn(position.Partition);
    }

    /// <summary>Callers address the first partition. Its owner passes the acceptance of an order on to the lead, and runs the builds
    /// without a mark itself, which the other commands are about.</summary>
    public ValueTask CarryOutAsync(RunnerCommand command, string projection, Position position, CancellationToken cancellationToken) =>
        closing.EndsAsync(async token =>
        {
            var host = await projections.SetOf(projection).OpenedAsync(default, token).ConfigureAwait(false);
            var lead = host.LeadOf(projection);
            if (command == RunnerCommand.AcceptOrder && (position.Partition != default || lead == default))
                await host.AcceptOrderAsync(projection, token).ConfigureAwait(false);
            else if (command == RunnerCommand.AcceptOrder)
                await projections.Owners.QueryAsync(new AtomicRpc(lead, command, projection, new(lead, default)), token)
                    .ConfigureAwait(false);
            else if (command == RunnerCommand.Skip)
                host.Skip(projection, position);
            else if (command == RunnerCommand.Retry)
                host.Retry(projection, position.Partition);
            else if (command == RunnerCommand.Accept)
                await host.AcceptIncompleteAsync(projection, default, token).ConfigureAwait(false);
            else if (command == RunnerCommand.Settle)
                await host.SettleAsync(projection, default, position, token).ConfigureAwait(false);
            else
                await host.WaitAtAsync(projection, default, position, token).ConfigureAwait(false);
        }, cancellationToken);

    public ValueTask<SequenceNumber> FinishedAsync(
        PartitionId partition, TurnCall call, SequenceBound bound, CancellationToken cancellationToken) =>
        TurnsOf(call.Effect, partition).FinishedAsync(call, bound, cancellationToken);

    public ValueTask<int?> DeliverAsync(PartitionId partition, BranchCall call, CancellationToken cancellationToken) =>
        (TurnsOf(call.Reaction, partition).Requests ?? throw EffectTurns.NotRunning(call.Reaction, partition))
            .AnswerAsync(call, cancellationToken);

    private static BuildTarget TargetOf(RunnerCommand command, Position position) =>
        new(command == RunnerCommand.Settle ? TargetKind.Released : TargetKind.Records, [position]) { IsAtOwner = true };

    private HostedBuild? Find(ProjectionId projection, int number) => projections.SetOf(projection.Name).Host?.Find(build =>
        build.Name == projection.Name && (projection.Version == BuildCall.Current || build.Writer.Projection == projection)
        && (number == BuildCall.Current ? build.IsCurrent : build.Writer.Build == number));

    private EffectTurns TurnsOf(string effect, PartitionId partition) =>
        (projections.SetOf(effect).Host?.CurrentOf(effect) as SideEffect)?.Turns.GetValueOrDefault(partition)
            ?? throw EffectTurns.NotRunning(effect, partition);
}
