using Daybook.Core.Rpc;
using Daybook.Projections;

namespace Daybook.Core.Operations;

/// <summary>How a book is, over all of its processes.</summary>
/// <param name="Partitions">Every partition, in order. <see cref="PartitionStatus.OwnedBy"/> names the process of each that is owned,
/// wherever that is.</param>
/// <param name="Projections">The projections and reactions, ordered by name, partition and build.</param>
internal sealed record BookReport(IReadOnlyList<PartitionStatus> Partitions, IReadOnlyList<ProjectionStatus> Projections);

/// <summary>Asks the processes of a book how they are. Each answers for all of its partitions,
/// so that a request for each process is enough.</summary>
/// <param name="partitions">Carries the requests.</param>
/// <param name="time">Ends the wait for those that do not answer.</param>
internal sealed class BookSurvey(IPartitionClient partitions, TimeProvider time)
{
    /// <summary>How long a process may take. The partitions of one that takes longer have no owner in the report.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(1);

    /// <summary>How many partitions are asked together while it is not known which processes there are.</summary>
    private const int Together = 8;

    /// <summary>A partition of each process that answered the last time.</summary>
    private volatile PartitionId[] _known = [new(0)];

    /// <summary>The book's placement rule.</summary>
    public PlacementRule Placement => partitions.Map.Rule;

    /// <summary>Asks them, in about a second at most.</summary>
    public async Task<BookReport> LookAsync(CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(s_timeout, time);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        var (found, projections) = (new PartitionStatus?[partitions.Map.Count],
            new Dictionary<(ProjectionId, int, PartitionId), ProjectionStatus>());
        var (asked, answered) = (new HashSet<PartitionId>(), new List<PartitionId>());
        for (var next = _known; next.Length > 0 && !ending.IsCancellationRequested; next = Unknown(found, asked))
        {
            asked.UnionWith(next);
            foreach (var answer in await Task.WhenAll(next.Select(partition => AskAsync(partition, ending.Token))).ConfigureAwait(false))
            {
                if (answer is not null && Take(answer, found, projections) is { } first)
                    answered.Add(first);
            }
        }
        cancellationToken.ThrowIfCancellationRequested();
        _known = answered.Count > 0 ? [.. answered] : [new(0)];
        return new BookReport(
            [.. found.Select((status, number) => status ?? NoAnswer(new PartitionId(number)))],
            [.. projections.Values.OrderBy(s => s.Projection.Name, StringComparer.Ordinal).ThenBy(s => s.Partition).ThenBy(s => s.Build)]);
    }

    private async Task<ProcessStatus?> AskAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        try
        {
            return await partitions.QueryAsync(new StatusQuery(partition), cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is DaybookException { Code: not ErrorCode.Closed } or OperationCanceledException)
        {
            return null; // it is gone, or of a version that does not know the request
        }
    }

    /// <summary>Adds what a process has answered. A partition that has just moved may be in two answers; its newest owner counts.</summary>
    /// <returns>The first partition that was not known before; null for none.</returns>
    private static PartitionId? Take(
        ProcessStatus answer, PartitionStatus?[] found,
        Dictionary<(ProjectionId Projection, int Build, PartitionId Partition), ProjectionStatus> projections)
    {
        PartitionId? first = null;
        foreach (var status in answer.Partitions)
        {
            var before = found[status.Partition.Value];
            if (before is null || EpochOf(status) > EpochOf(before))
                found[status.Partition.Value] = status.IsOwned ? status with { OwnedBy = answer.Process } : status;
            if (before is null)
                first ??= status.Partition;
        }
        foreach (var status in answer.Projections)
        {
            var key = (status.Projection, status.Build, status.Partition);
            if (!projections.TryGetValue(key, out var before) || status.Epoch > before.Epoch)
                projections[key] = status;
        }
        return first;
    }

    private static Epoch EpochOf(PartitionStatus status) => status.Epoch ?? new Epoch(0);

    private static PartitionId[] Unknown(PartitionStatus?[] found, HashSet<PartitionId> asked) =>
        [.. found.Index().Where(each => each.Item is null).Select(each => new PartitionId(each.Index)).Where(id => !asked.Contains(id))
            .Take(Together)];

    private static PartitionStatus NoAnswer(PartitionId partition) =>
        new(partition, null, null, TimeSpan.Zero, "No process is responding for it.");
}
