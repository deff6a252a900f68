using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>A partition whose owner does not run a version of a projection.</summary>
/// <param name="Projection">The name of the projection.</param>
/// <param name="Partition">The partition.</param>
/// <param name="End">The end of its journal when this process noticed that.</param>
internal sealed record Vacancy(string Projection, PartitionId Partition, JournalOffset End);

/// <summary>
/// The partitions whose owner does not run the version of a projection that this process has, because it runs another release. One
/// watcher sets them, and many read them.
/// </summary>
internal sealed class Vacancies(Scheduler scheduler)
{
    private readonly Signal _changed = new(scheduler);
    private volatile ILookup<string, Vacancy>? _known;
    private volatile bool _isLookRequested;

    /// <summary>
    /// The rule. Read the manifest before the survey: an owner lists its consumers in the manifest before it accepts a command, and removes
    /// each only after its claim. While the name is listed, a checkpoint must not move, or that owner would take it for one that counts
    /// lost records (<see cref="Core.Partition.CheckpointBounds"/>).
    /// </summary>
    public static bool IsVacant(ProjectionHost host, string projection, PartitionId partition, JournalOwner owner, VersionSurvey survey) =>
        !survey.IsClaimedBy(partition, host.ClaimOf(projection, partition, owner.Epoch)) && !owner.WillCheck(projection);

    public bool Has(string projection) => _known?.Contains(projection) == true;

    public bool Has(string projection, PartitionId partition) => Find(projection, partition) is not null;

    public Vacancy? Find(string projection, PartitionId partition) => _known?[projection].FirstOrDefault(v => v.Partition == partition);

    public void Set(IEnumerable<Vacancy> all)
    {
        _known = all.ToLookup(each => each.Projection, StringComparer.Ordinal);
        _changed.Raise();
    }

    /// <summary>Notes the end of a look, even one that failed, or that there will be none. What is known stays.</summary>
    public void NoteTried()
    {
        if (_known is null)
            Set([]);
        else
            _changed.Raise();
    }

    /// <summary>Waits for the end of the first look.</summary>
    public Task TriedAsync(CancellationToken cancellationToken) => WaitAsync(() => _known is not null, cancellationToken);

    /// <summary>Asks the watcher to look soon, because a reader is waiting.</summary>
    public void RequestLook()
    {
        if (_isLookRequested)
            return;
        _isLookRequested = true;
        _changed.Raise();
    }

    /// <summary>Waits for such a request, and takes it.</summary>
    public async Task TakeRequestAsync(CancellationToken cancellationToken)
    {
        await WaitAsync(() => _isLookRequested, cancellationToken).ConfigureAwait(false);
        _isLookRequested = false;
    }

    /// <summary>Waits until a condition on the vacancies holds.</summary>
    public Task WaitAsync(Func<bool> condition, CancellationToken cancellationToken) =>
        _changed.WaitForAsync(condition, cancellationToken).AsTask();
}
