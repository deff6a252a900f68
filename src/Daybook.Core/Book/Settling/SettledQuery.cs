using Daybook.Core.Common;
using Daybook.Core.Consumers;
using Daybook.Core.Features;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Projections;

namespace Daybook;

/// <summary>How far a partition has settled.</summary>
/// <param name="Next">The offset after its last record.</param>
/// <param name="Pending">What has not finished there, as sentences; empty if everything has.</param>
internal readonly record struct SettledPartition(JournalOffset Next, string Pending);

/// <summary>A feature's service with commands that have not reached the book yet.</summary>
internal interface IPendingCommands
{
    /// <returns>A sentence about those that the owner of a partition has to send; null if there are none.</returns>
    ValueTask<string?> DescribeAsync(PartitionId partition, CancellationToken cancellationToken);
}

/// <summary>Waits briefly until a partition has no open transaction and no due timer, and its projections and reactions have handled all of
/// its records. It fails with the error of one that is parked, and leaves out those that are paused.</summary>
internal sealed class SettledQuery(PartitionId partition) : RpcRequest<SettledPartition>(Number, partition)
{
    public const RpcKind Number = (RpcKind)91;

    /// <summary>In real time, because a test may have stopped the book's clock.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromMilliseconds(200);

    public override bool Writes => false;

    public static SettledQuery Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()));

    public override async ValueTask<SettledPartition> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        foreach (var source in owner.Features.OfType<IPendingCommands>())
        {
            if (await source.DescribeAsync(Partition, cancellationToken).ConfigureAwait(false) is { } waiting)
                return new SettledPartition(default, waiting);
        }
        var last = new Position(Partition, await ResolveAllAsync(owner, cancellationToken).ConfigureAwait(false));
        var projections = (BookProjections)owner.Projections;
        var running = await projections.Registry.RunningAsync(ConsumerTraits.IsRegistered, Partition, cancellationToken)
            .ConfigureAwait(false);
        var consumers = last.Offset.Value < 0 ? [] : running.FindAll(id => !projections.Progress.Pauses.IsPaused(id.Name));
        var behind = await Task.WhenAll(consumers.Select(id => WaitAsync(projections, id, last, cancellationToken))).ConfigureAwait(false);
        var pending = string.Join(' ', behind.OfType<string>());
        if (pending.Length == 0 && projections.Models.Opened().Reactions.OfType<TimerWriter>().FirstOrDefault() is { } timers
            && await timers.FirstDueAsync(Partition, cancellationToken).ConfigureAwait(false) is { } due)
        {
            await WaitAsync(timers, cancellationToken).ConfigureAwait(false);
            pending = $"A timer in partition {Partition} has been due since {due:u}.{ErrorOf(projections, TimerWriter.Identity)}";
        }
        return new SettledPartition(last.Offset.Plus(1), pending);
    }

    public override SettledPartition ReadResponse(ref RecordDecoder decoder) =>
        new(new JournalOffset(decoder.ReadVarint()), decoder.ReadText());

    protected override void WriteResponse(RecordEncoder encoder, SettledPartition response)
    {
        encoder.WriteVarint(response.Next.Value);
        encoder.WriteText(response.Pending);
    }

    /// <summary>A participant gets its part of a transaction only after the command was accepted.</summary>
    /// <returns>The offset of the last record, which is durable.</returns>
    private async ValueTask<JournalOffset> ResolveAllAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var inspect = new InspectRequest<TransactionId[]>(machine => [.. machine.State.Prepared.Values.Select(each => each.Id)]);
        foreach (var transaction in await owner.AskAsync(Partition, inspect, cancellationToken).ConfigureAwait(false))
            await owner.AskAsync(Partition, new ResolutionRequest(transaction), cancellationToken).ConfigureAwait(false);

        // For a transaction that is not prepared, the response is the end of the journal.
        return await owner.AskAsync(Partition, new ResolutionRequest(default), cancellationToken).ConfigureAwait(false);
    }

    /// <returns>Null if the projection or reaction has handled the record.</returns>
    private async Task<string?> WaitAsync(BookProjections projections, ProjectionId id, Position last, CancellationToken cancellationToken)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var wait = projections.WaitForAsync(id.Name, last, ending.Token).AsTask();
        while (!wait.IsCompleted && !ending.IsCancellationRequested)
        {
            await wait.WaitAsync(s_patience, TimeProvider.System, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!wait.IsCompleted && !HasPassed(projections, id, last))
                ending.Cancel();
        }
        try
        {
            await wait.ConfigureAwait(false);
            return null;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return $"{id.Label} has not finished in partition {Partition}.{ErrorOf(projections, id)}";
        }
        catch (DaybookException e) when (e.IsTransient)
        {
            return e.Message;
        }
    }

    /// <summary>If so, the wait only needs the sink's confirmation. A cancelled one would start from scratch in the next round.</summary>
    private static bool HasPassed(BookProjections projections, ProjectionId id, Position last) =>
        projections.StatusOf(id, last.Partition).Any(each =>
            each is { State: ProjectionState.Running or ProjectionState.CatchingUp, IsOverdue: false } && each.Checkpoint > last.Offset);

    private async Task WaitAsync(TimerWriter timers, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(s_patience, TimeProvider.System);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        await timers.IdleAsync(Partition, ending.Token).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private string ErrorOf(BookProjections projections, ProjectionId id) =>
        projections.StatusOf(id, Partition).FirstOrDefault()?.Error is { } error ? $" {error}" : "";
}
