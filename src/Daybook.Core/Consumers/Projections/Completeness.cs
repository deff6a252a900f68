using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Projections;

/// <summary>
/// Parks a build at events that have expired or were truncated, until an operator has accepted the loss. The book then records it before
/// the sink gets the batch.
/// </summary>
internal sealed class Completeness(IncompleteRecord record, IProjectionWriter writer, PartitionFeed feed)
{
    private volatile bool _lacksEvents;
    private volatile bool _isAccepted;
    private bool _isLoaded;

    /// <summary>Whether the read model must not have deleted events anyway; see <see cref="EventAudience.Mirror"/>.</summary>
    public bool IsMirror { get; init; }

    /// <summary>Call it after the claim, when no earlier owner can apply another batch.</summary>
    /// <inheritdoc cref="NoteLossAsync" path="/exception"/>
    public async ValueTask LoadAsync(JournalOffset checkpoint, CancellationToken cancellationToken)
    {
        if (IsMirror || _isLoaded || checkpoint.Value == 0)
            return;
        Learn(await record.ReadAsync(writer.Projection, cancellationToken).ConfigureAwait(false));
        if (_lacksEvents || feed.BeganWithoutEvents) // earlier releases passed over gaps without consent, and 0.1.0 without a record
            await NoteLossAsync(cancellationToken).ConfigureAwait(false);
        _isLoaded = true;
    }

    /// <summary>For a read model of states: whether its documents do not match a stored position.</summary>
    public async ValueTask<bool> NeedsReloadAsync(JournalOffset sum, CancellationToken cancellationToken)
    {
        var found = await record.ReadAsync(writer.Projection, cancellationToken).ConfigureAwait(false);
        return found.FirstBuild == writer.Build || (found.Reloads?.TryGetValue(writer.Build, out var at) == true && at == sum.Value);
    }

    /// <inheritdoc cref="IncompleteRecord.MarkReloadAsync"/>
    public async ValueTask MarkReloadAsync(JournalOffset sum, CancellationToken cancellationToken) =>
        await record.MarkReloadAsync(writer.Projection, writer.Build, sum, cancellationToken).ConfigureAwait(false);

    /// <inheritdoc cref="PartitionFeed.ReadFilteredAsync"/>
    public async ValueTask<FeedBatch> ReadAsync(
        JournalOffset from, ReadLimit limit, RangeFilter? filter, CancellationToken cancellationToken)
    {
        FeedBatch batch;
        try
        {
            batch = await feed.ReadFilteredAsync(from, limit, filter, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            batch = await feed.ReadKeptAsync(from, limit, cancellationToken).ConfigureAwait(false);
        }
        if (batch.LacksEvents)
            await NoteLossAsync(cancellationToken).ConfigureAwait(false);
        return batch;
    }

    /// <summary>Records that events are passed over. Await it before the sink gets the batch.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>: no operator has accepted the loss.</exception>
    public async ValueTask NoteLossAsync(CancellationToken cancellationToken)
    {
        if (!await IsAcceptedAsync(cancellationToken).ConfigureAwait(false))
            throw new DaybookException(ErrorCode.Truncated,
                "The read model would be incomplete, because events have expired or were truncated. If it does not need them, run " +
                $"'daybook projections accept {writer.Projection.Name}' or call IProjections.AcceptIncompleteAsync.");
        if (IsMirror || _lacksEvents)
            return;
        Learn(await record.MarkAsync(writer.Projection, writer.Build, cancellationToken).ConfigureAwait(false));
    }

    public async ValueTask<bool> IsAcceptedAsync(CancellationToken cancellationToken)
    {
        if (!IsMirror && !_isAccepted)
            Learn(await record.ReadAsync(writer.Projection, cancellationToken).ConfigureAwait(false));
        return IsMirror || _isAccepted;
    }

    public async ValueTask AcceptAsync(CancellationToken cancellationToken) =>
        Learn(await record.AcceptAsync(writer.Projection, cancellationToken).ConfigureAwait(false));

    /// <summary>Neither flag is ever cleared, because an older read may arrive after a newer one.</summary>
    private void Learn(IncompleteVersion found)
    {
        if (found.Accepted)
            _isAccepted = true;
        if (found.Includes(writer.Build))
            _lacksEvents = true;
    }
}
