using System.Collections.Concurrent;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>Keeps a removal from ending while a removed value may be the name of a claim. A tenant's claims go with the tenant.</summary>
internal sealed class PlainClaimPlace(Book book, ClaimSteps steps) : IDataPlace
{
    /// <summary>The partitions without plain claims. At level 0.7.0, a running book gets no new ones.</summary>
    private readonly ConcurrentDictionary<PartitionId, bool> _clean = new();

    public ValueTask CheckAsync(PartitionOwner owner, RemovalScope scope, IRemovalFindings findings, CancellationToken cancellationToken)
    {
        if (owner.Id == default && scope.Kind is RemovalKind.Deletion or RemovalKind.Redaction && book.Level.Value < BookLevels.V07
            && scope.Streams.Any(stream => book.Model.AggregateOf(new(stream)) is { Unique: not null, HoldsPersonalData: false }))
            findings.Remains("The book is at level 0.6.0, so unique values stay as the names of their claims. Run 'daybook upgrade " +
                "finalize' to erase those.");
        return default;
    }

    public async ValueTask<bool> FollowAsync(
        PartitionOwner owner, RemovalOrder order, RemovalScope scope, IRemovalFindings findings, CancellationToken cancellationToken)
    {
        if (scope.Kind == RemovalKind.Tenant || _clean.ContainsKey(owner.Id))
            return true;
        if (book.Level.Value < BookLevels.V07 && steps.IsPending) // the check may have seen a later level, and named nothing
            await book.Level.RefreshAsync(cancellationToken).ConfigureAwait(false);
        if (book.Level.Value < BookLevels.V07)
            return true;
        if (await IsCleanAsync(owner, cancellationToken).ConfigureAwait(false))
            return _clean[owner.Id] = true;
        await book.Client.Partitions.QueryAsync(new ClaimStepQuery(default, ClaimStep.Start), cancellationToken).ConfigureAwait(false);
        if (scope.Force)
            findings.Blocks("Unique values from before the upgrade are still stored as the names of their claims. The job " +
                "'plain-claims' erases them.");
        return scope.Force;
    }

    /// <summary>The record is read last, because the claims that are being erased are not listed.</summary>
    private async ValueTask<bool> IsCleanAsync(PartitionOwner owner, CancellationToken cancellationToken)
    {
        if (await steps.FindAsync(owner, onlyFormer: true, cancellationToken).ConfigureAwait(false) is [_, ..])
            return false;
        await steps.RefreshAsync(cancellationToken).ConfigureAwait(false);
        return !steps.IsPending && book.Client.Models.Claims.Erasing is null or [];
    }
}
