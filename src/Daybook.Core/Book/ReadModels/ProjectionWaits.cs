using Daybook.Core.Rpc;

namespace Daybook;

/// <summary>Waits for projections, in whichever process they run.</summary>
/// <param name="partitions">Reaches the owners.</param>
/// <param name="models">The read models of this process; null in a client without any.</param>
internal sealed class ProjectionWaits(IPartitionClient partitions, ReadModels? models)
{
    public async Task ForPositionAsync(string projection, Position position, CancellationToken cancellationToken)
    {
        var stored = models is not null && (uint)position.Partition.Value < (uint)partitions.Map.Count
            ? await models.StoredWaitAsync(projection, cancellationToken).ConfigureAwait(false)
            : null;
        for (var wasAsked = false; ; wasAsked = true)
        {
            if (stored is not null && await stored.TryAsync(position, wasAsked, cancellationToken).ConfigureAwait(false))
                return;
            try
            {
                var isLocal = stored is null || stored.RunsHere(position);
                await partitions.ProjectedAsync(projection, position, cancellationToken).ConfigureAwait(false);
                if (stored is null || (isLocal && stored.RunsHere(position)))
                    return;
            }
            catch (DaybookException e) when (e.Code == ErrorCode.UnknownType && stored is not null && !wasAsked)
            {
                // The owner runs a release without this projection.
            }
        }
    }

    /// <summary>Waits for all sides of a command. The waits begin together, so that one round of writes can end them all.</summary>
    public async Task ForCommandAsync(string projection, Outcome.Accepted accepted, long? sinceRound, CancellationToken cancellationToken)
    {
        if (await LocalWaits.TryWholeAsync(models, projection, accepted.Position, sinceRound, cancellationToken).ConfigureAwait(false))
            return;
        IReadOnlyList<Position> positions;
        try
        {
            positions = models?.Opening.Value?.Host.Atomic.Contains(projection) == true ? [accepted.Position]
                : await PositionsOfAsync(accepted, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            positions = await EndsAsync(cancellationToken).ConfigureAwait(false);
        }
        if (LocalWaits.HostOf(models, projection, positions) is { } host
            && await LocalWaits.TryAsync(host, projection, positions, sinceRound, models!.Closing, cancellationToken).ConfigureAwait(false))
            return;
        var waits = new Task[positions.Count];
        for (var i = 0; i < waits.Length; i++)
            waits[i] = ForPositionAsync(projection, positions[i], cancellationToken);
        await Task.WhenAll(waits).ConfigureAwait(false);
    }

    /// <summary>The coordinator's journal names the participants, and each of those knows whether it has resolved.</summary>
    public async ValueTask<IReadOnlyList<Position>> PositionsOfAsync(Outcome.Accepted accepted, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(accepted);
        if (await partitions.TransactionAtAsync(accepted.Position, cancellationToken).ConfigureAwait(false) is not { } transaction)
            return [accepted.Position];
        if (transaction.Participants is [var only])
        {
            var offset = await partitions.ResolvedAsync(only, transaction.Id, cancellationToken).ConfigureAwait(false);
            return [accepted.Position, new Position(only, offset)];
        }
        var others = await Task.WhenAll(transaction.Participants.Select(async participant => new Position(
            participant, await partitions.ResolvedAsync(participant, transaction.Id, cancellationToken).ConfigureAwait(false))))
            .ConfigureAwait(false);
        return [accepted.Position, .. others];
    }

    /// <summary>A transaction is truncated only after it has ended, so the ends of all journals cover it.</summary>
    private async Task<Position[]> EndsAsync(CancellationToken cancellationToken)
    {
        var ends = await Task.WhenAll(partitions.Map.All.Select(async partition => new Position(
            partition, (await partitions.RangeAsync(partition, cancellationToken).ConfigureAwait(false)).End.Plus(-1))))
            .ConfigureAwait(false);
        return Array.FindAll(ends, end => end.Offset.Value >= 0);
    }
}
