namespace Daybook.Projections;

/// <summary>What a sink needs from the host of its projections to tell which version the owner of partition 0 runs.</summary>
internal interface IBuildOwners
{
    /// <summary>The epoch with which this process owns partition 0; null if it does not.</summary>
    Epoch? FirstEpoch { get; }

    /// <summary>Whether another partition leads the ordered builds of a projection. Their epochs then say nothing about the owner of
    /// partition 0, and cannot be compared with those of its other builds.</summary>
    ValueTask<bool> HasMovedLeadAsync(string projection, CancellationToken cancellationToken);
}
