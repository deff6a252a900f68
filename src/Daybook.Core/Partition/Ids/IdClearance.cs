namespace Daybook.Core.Partition;

/// <summary>An id that one partition looks for in the others.</summary>
/// <param name="Id">The id.</param>
/// <param name="CausedAt">See <see cref="CommandOptions.CausedAt"/>.</param>
/// <param name="Asker">The partition that wants to record it.</param>
internal readonly record struct IdQuery(CommandId Id, long CausedAt, PartitionId Asker);

/// <summary>What one process knows about a list of <see cref="IdQuery"/>s.</summary>
/// <param name="Covered">The partitions that it speaks for.</param>
/// <param name="Hits">The partitions that may have an id, each with the index of the query. Other covered ones do not have it.</param>
internal sealed record IdSurvey(List<PartitionId> Covered, List<(int Query, PartitionId Partition)> Hits);

/// <summary>
/// Permits a partition to record an id that a search did not find elsewhere. It is registered before the search, and revoked when another
/// partition records the id or asks for it. Of two concurrent attempts, at least one therefore searches again, and neither waits for the
/// other.
/// </summary>
/// <param name="query">The id.</param>
/// <param name="revocations">How many earlier clearances of the same request were revoked.</param>
internal sealed class IdClearance(IdQuery query, int revocations)
{
    private volatile bool _isRevoked;

    public IdQuery Query => query;

    public int Revocations => revocations;

    public bool IsRevoked => _isRevoked;

    /// <summary>Call it under the lock of the id's <see cref="IdShard"/>.</summary>
    public void Revoke() => _isRevoked = true;
}
