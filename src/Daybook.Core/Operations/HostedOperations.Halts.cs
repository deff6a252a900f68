namespace Daybook.Core.Operations;

internal sealed partial class HostedOperations
{
    /// <summary>The streams of the failed events that <see cref="ResumeAsync"/> would retry or skip with these arguments.</summary>
    public async Task<string?[]> FailedStreamsAsync(string projection, int? partition, long? skip, CancellationToken cancellationToken)
    {
        var look = await _book.Watch.LookNowAsync(cancellationToken).ConfigureAwait(false);
        return
        [
            .. from status in look.Report.Projections
               where status.Projection.Name == projection && (partition is null || status.Partition.Value == partition)
               let failed = status.ParkedAt ?? status.RetryingAt
               where failed is not null && (skip is null || failed?.Position.Offset.Value == skip)
               select failed?.Stream.Value,
        ];
    }
}
