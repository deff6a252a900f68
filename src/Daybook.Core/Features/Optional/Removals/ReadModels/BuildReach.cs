using Daybook.Projections;

namespace Daybook.Core.Features;

/// <summary>Waits until a build has passed the ends that the journals had after a removal. It has then applied the notices, and none of its
/// runners holds an event from before the removal. Not thread-safe.</summary>
internal sealed class BuildReach(HostedBuild build)
{
    /// <summary>A build that takes longer must not hold up the others.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(1);

    private Position[] _ends = [];
    private long _endsAfter;

    /// <summary>The number of the last removal that it has passed.</summary>
    public long Passed { get; private set; }

    /// <summary>Whether it is parked wherever it has not passed the ends. A parked runner holds no events either.</summary>
    public bool IsParked { get; private set; }

    /// <summary>Why it has not passed them; null if it has, or is on its way.</summary>
    public string? Halt { get; private set; }

    /// <param name="removal">The number of the last removal.</param>
    /// <param name="partitions">Those whose events this process's read model gets.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async ValueTask TryAsync(long removal, Func<PartitionId, bool> partitions, CancellationToken cancellationToken)
    {
        IsParked = false;
        Halt = null;
        if (Passed >= removal)
            return;
        if (_endsAfter != removal)
            _ends = await build.Index.NextAsync(awaitsParticipants: false, cancellationToken).ConfigureAwait(false);
        _endsAfter = removal;
        using var late = new CancellationTokenSource(s_patience, build.Context.Scheduler.RunningClock(build.Context.Time));
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            IsParked = !await TryReachAsync([.. _ends.Where(end => end.Offset.Value >= 0 && partitions(end.Partition))], either.Token)
                .ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            Halt = build.Sites.Select(site => build.StatusOn(site).Error).FirstOrDefault(error => error is not null);
            return;
        }
        catch (DaybookException e) when (!e.IsTransient)
        {
            Halt = e.Message;
            return;
        }
        await build.Writer.FlushAsync(cancellationToken).ConfigureAwait(false);
        if (!IsParked)
            Passed = removal;
    }

    /// <returns>False if it is parked. The partitions of a build by partition park one by one.</returns>
    private async Task<bool> TryReachAsync(Position[] ends, CancellationToken cancellationToken)
    {
        try
        {
            if (ends.Length > 0)
                await build.ReachAsync(new(TargetKind.Records, ends), cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.PoisonEvent)
        {
            if (ends.Length > 1 && build.Order is not { IsOrdered: true })
                await Task.WhenAll(ends.Select(end => TryReachAsync([end], cancellationToken))).ConfigureAwait(false);
            Halt = e.Message;
            return false;
        }
    }
}
