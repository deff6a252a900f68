namespace Daybook.Core.Log;

/// <summary>Finds the snapshots of streams by time. Is called on many threads.</summary>
internal interface IMilestones
{
    /// <summary>The last milestone up to a time and the first after it, and perhaps others, in no order.</summary>
    /// <returns>Null if the partition has no index, because it is below level 0.3.0.</returns>
    ValueTask<IReadOnlyList<Milestone>?> NearAsync(string stream, long time, CancellationToken cancellationToken);

    /// <summary>Adds what a survey has found to the index, if that can be written here.</summary>
    ValueTask KeepAsync(string stream, StreamSurvey survey, CancellationToken cancellationToken);
}
