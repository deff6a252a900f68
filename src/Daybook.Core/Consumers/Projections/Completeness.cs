using Daybook.Core.Log;
using Daybook.Core.Partition;
using Microsoft.Extensions.Logging;

namespace Daybook.Projections;

/// <summary>
/// Tracks whether one build of a projection lacks deleted events of a partition. Expired events are passed over, and the book records that
/// before the sink gets the batch. Truncated records are passed over only after an operator has accepted the loss.
/// </summary>
internal sealed class Completeness(IncompleteRecord record, IProjectionWriter writer, PartitionFeed feed, ILogger logger)
{
    private volatile bool _lacksEvents;
    private volatile bool _isAccepted;
    private bool _isLoaded;

    /// <summary>Whether the read model must not have deleted events anyway; see <see cref="EventAudience.Mirror"/>.</summary>
    public bool IsMirror { get; init; }

    private string Remedy =>
        $"If the read model does not need them, run 'daybook projections accept {writer.Projection.Name}' " +
        "or call IProjections.AcceptIncompleteAsync.";

    /// <summary>Call it after the claim, when no earlier owner can apply another batch.</summary>
    public async ValueTask LoadAsync(JournalOffset checkpoint, CancellationToken cancellationToken)
    {
        if (IsMirror || _isLoaded || checkpoint.Value == 0)
            return;
        Learn(await record.ReadAsync(writer.Projection, cancellationToken).ConfigureAwait(false));
        if (feed.BeganWithoutEvents && !_lacksEvents) // 0.1.0 passed over the gaps without a record
            await MarkAsync(cancellationToken).ConfigureAwait(false);
        _isLoaded = true;
    }

    /// <inheritdoc cref="PartitionFeed.ReadFilteredAsync"/>
    public async ValueTask<FeedBatch> ReadAsync(
        JournalOffset from, ReadLimit limit, RangeFilter? filter, CancellationToken cancellationToken)
    {
        try
        {
            var batch = await feed.ReadFilteredAsync(from, limit, filter, cancellationToken).ConfigureAwait(false);
            if (batch.LacksEvents)
                await NoteLossAsync(cancellationToken).ConfigureAwait(false);
            return batch;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            await RequireAcceptedAsync(e, cancellationToken).ConfigureAwait(false);
            return await feed.ReadKeptAsync(from, limit, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Records that events were passed over. Await it before the sink gets the batch.</summary>
    public ValueTask NoteLossAsync(CancellationToken cancellationToken) =>
        IsMirror || _lacksEvents ? default : MarkAsync(cancellationToken);

    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>: no operator has accepted the loss.</exception>
    public async ValueTask RequireAcceptedAsync(DaybookException truncated, CancellationToken cancellationToken)
    {
        if (!await IsAcceptedAsync(cancellationToken).ConfigureAwait(false))
            throw new DaybookException(ErrorCode.Truncated, $"{truncated.Message} The events are gone. {Remedy}", truncated);
    }

    public async ValueTask<bool> IsAcceptedAsync(CancellationToken cancellationToken)
    {
        if (!IsMirror && !_isAccepted)
            Learn(await record.ReadAsync(writer.Projection, cancellationToken).ConfigureAwait(false));
        return IsMirror || _isAccepted;
    }

    public async ValueTask AcceptAsync(CancellationToken cancellationToken) =>
        Learn(await record.AcceptAsync(writer.Projection, cancellationToken).ConfigureAwait(false));

    /// <summary>Adds the warning to a status that has no other error.</summary>
    public ProjectionStatus Describe(ProjectionStatus status) => _lacksEvents && !_isAccepted && status.Error is null
        ? status with { Code = ErrorCode.Truncated, Error = $"The read model was built without deleted events. {Remedy}" }
        : status;

    private async ValueTask MarkAsync(CancellationToken cancellationToken)
    {
        Learn(await record.MarkAsync(writer.Projection, writer.Build, cancellationToken).ConfigureAwait(false));
        if (!_isAccepted)
            logger.Incomplete(writer.Projection.Label, feed.Partition, Remedy);
    }

    /// <summary>Neither flag is ever cleared, because an older read may arrive after a newer one.</summary>
    private void Learn(IncompleteVersion found)
    {
        if (found.Accepted)
            _isAccepted = true;
        if (found.Includes(writer.Build))
            _lacksEvents = true;
    }
}
