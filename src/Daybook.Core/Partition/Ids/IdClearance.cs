using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>An id that one partition looks for in the others.</summary>
/// <param name="Id">The id.</param>
/// <param name="CausedAt">See <see cref="CommandOptions.CausedAt"/>.</param>
/// <param name="Asker">The partition that wants to record it.</param>
internal readonly record struct IdQuery(CommandId Id, long CausedAt, PartitionId Asker)
{
    public static IdQuery Read(ref RecordDecoder decoder) =>
        new(new CommandId(decoder.ReadGuid()), decoder.ReadVarint(), new PartitionId(decoder.ReadCount()));

    public void Write(RecordEncoder encoder)
    {
        encoder.WriteGuid(Id.Value);
        encoder.WriteVarint(CausedAt);
        encoder.WriteVarint(Asker.Value);
    }
}

/// <summary>What one process knows about a list of <see cref="IdQuery"/>s.</summary>
/// <param name="Covered">The partitions that it speaks for.</param>
/// <param name="Hits">The partitions that may have an id, each with the index of the query. Other covered ones do not have it.</param>
internal sealed record IdSurvey(List<PartitionId> Covered, List<(int Query, PartitionId Partition)> Hits)
{
    /// <summary>Whether the process claims ids at their homes.</summary>
    public bool IsClaiming { get; init; }
}

/// <summary>
/// Permits a partition to record an id that a search did not find elsewhere. It is registered before the search, and revoked when another
/// partition records the id or asks for it. Of two concurrent attempts, at least one therefore searches again, and neither waits for the
/// other.
/// </summary>
/// <param name="query">The id.</param>
/// <param name="revocations">How many earlier clearances of the same request were revoked.</param>
internal sealed class IdClearance(IdQuery query, int revocations)
{
    /// <summary>For how long a clearance may be used. Claims are remembered for this much longer than the retention, so they outlive the
    /// outcome that they announce.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(5);

    private volatile bool _isRevoked;

    public IdQuery Query => query;

    public int Revocations => revocations;

    /// <summary>The owner that may record the id; null for a <see cref="RetryProbe"/>, which records nothing.</summary>
    public Claimant? Claimant { get; init; }

    /// <summary>The command's <see cref="CommandOptions.CausedAt"/>. The query of a probe goes further back.</summary>
    public long Cause { get; init; }

    /// <summary>The end of its <see cref="Lifetime"/>, on the monotonic clock of the owner's turns.</summary>
    public TimeSpan ValidUntil { get; set; }

    public bool IsRevoked => _isRevoked;

    /// <summary>Call it under the lock of the id's <see cref="IdShard"/>.</summary>
    public void Revoke() => _isRevoked = true;
}
