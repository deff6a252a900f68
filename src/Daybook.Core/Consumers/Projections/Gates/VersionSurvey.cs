namespace Daybook.Projections;

/// <summary>What a sink holds of one version of a projection and of its other versions, at one moment.</summary>
internal sealed class VersionSurvey
{
    private readonly Dictionary<PartitionId, VersionCheckpoint> _own;
    private readonly Dictionary<PartitionId, VersionCheckpoint> _lent;
    private readonly ILookup<PartitionId, VersionCheckpoint> _others;
    private readonly HashSet<int> _unfinished;

    /// <param name="projection">The version that this process has.</param>
    /// <param name="checkpoints">The checkpoints of all versions of its name.</param>
    public VersionSurvey(ProjectionId projection, IEnumerable<VersionCheckpoint> checkpoints)
    {
        var byOwner = checkpoints.ToLookup(each => each.Projection == projection);
        var book = byOwner[true].FirstOrDefault(each => each.Book is not null)?.Book;
        var others = byOwner[false].Where(each => book is null || (each.Book ?? book) == book).ToList();
        _own = byOwner[true].ToDictionary(each => each.Partition);
        _lent = byOwner[false].Where(each => each.IsLent).ToDictionary(each => each.Partition);
        _others = others.ToLookup(each => each.Partition);
        _unfinished = [.. others.Where(each => !each.HasCaughtUp).Select(each => each.Projection.Version)];
        ShownInstead = IsBorrowing ? [] : [.. byOwner[false].Where(each => each.IsShown)];
        Running = [.. others.Where(IsRunning).Select(each => each.Projection).Distinct()];
        Partitions = byOwner[true].Concat(others).Select(each => each.Partition.Value + 1).DefaultIfEmpty(1).Max();
    }

    /// <summary>The other versions that some process runs.</summary>
    public ProjectionId[] Running { get; }

    /// <summary>The checkpoints of another version that the view without a version shows, unless it is lent.</summary>
    public VersionCheckpoint[] ShownInstead { get; }

    public bool HasRival => Running.Length > 0;

    /// <summary>Whether the processes of other versions see this one as their rival.</summary>
    public bool IsAnnounced => _own.Values.Any(IsRunning);

    /// <summary>How many partitions the checkpoints show.</summary>
    public int Partitions { get; }

    /// <summary>Whether readers of the version see the documents of an earlier one.</summary>
    public bool IsBorrowing => _lent.Count > 0;

    /// <summary>Whether they do so because the version itself has not caught up yet.</summary>
    public bool NeedsLoan => IsBorrowing && _lent.Keys.Any(partition => OwnOn(partition)?.HasCaughtUp != true);

    /// <summary>The last records that the earlier one has.</summary>
    public List<Position> LentEnds => [.. _lent.Values.Select(each => new Position(each.Partition, each.Next.Plus(-1)))];

    /// <summary>A number that grows while the version advances.</summary>
    public long Progress => _own.Values.Sum(each => each.Next.Value);

    /// <summary>A number that grows when any version is claimed by a new owner.</summary>
    public long Claims => _own.Values.Concat(_others.SelectMany(each => each)).Sum(each => each.Epoch.Value);

    public VersionCheckpoint? OwnOn(PartitionId partition) => _own.GetValueOrDefault(partition);

    /// <summary>The checkpoint of the documents that readers of the version see.</summary>
    public VersionCheckpoint? SeenOn(PartitionId partition) => (IsBorrowing ? _lent : _own).GetValueOrDefault(partition);

    /// <summary>The book that readers of the version see documents of, if it is not the given one.</summary>
    public string? BookOtherThan(Guid book) => (IsBorrowing ? _lent : _own).Values.Select(each => each.Book)
        .FirstOrDefault(found => found?.StartsWith(book.ToString("D"), StringComparison.Ordinal) == false);

    /// <summary>Whether the owner with an epoch has claimed the version.</summary>
    public bool IsClaimedBy(PartitionId partition, Epoch owner) => (OwnOn(partition)?.Epoch ?? default) >= owner;

    /// <summary>Whether a later owner has claimed another version.</summary>
    public bool IsDisplacedOn(PartitionId partition) => _others[partition].Any(other => !IsClaimedBy(partition, other.Epoch));

    /// <summary>The other version that is furthest ahead, among those that readers may have seen.</summary>
    public VersionCheckpoint? LeaderOn(PartitionId partition, bool mustRun) => _others[partition]
        .Where(other => !_unfinished.Contains(other.Projection.Version) && (!mustRun || IsRunning(other))).MaxBy(other => other.Next.Value);

    public static bool IsRunning(VersionCheckpoint checkpoint) => checkpoint.State is not (null or ProjectionState.Stopped);
}
