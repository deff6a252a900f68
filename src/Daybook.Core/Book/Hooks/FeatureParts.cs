using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Jobs;
using Daybook.Projections;

namespace Daybook;

/// <summary>What features add to one book. The lists are complete before the book starts. Disposing it stops the jobs.</summary>
/// <param name="supervisor">The book's supervisor.</param>
internal sealed class FeatureParts(JobSupervisor supervisor) : IAsyncDisposable
{
    public JobSupervisor Jobs { get; } = supervisor.NewScope();

    /// <summary>Are awaited before a new owner accepts work. If one fails, so does the takeover.</summary>
    public List<Func<CancellationToken, Task>> Arriving { get; } = [];

    /// <summary>Receive each new owner in this process, before its projections start. They must not block or throw.</summary>
    public List<Action<PartitionOwner>> Owned { get; } = [];

    /// <summary>Where features keep users' data outside the journals.</summary>
    public List<IDataPlace> Places { get; } = [];

    /// <summary>Rows to show with the status of projections.</summary>
    public List<Func<IEnumerable<ProjectionStatus>>> Status { get; } = [];

    /// <summary>The handlers of requests, the <see cref="StreamGate"/>, and other contracts that one feature implements.</summary>
    public FeatureServices Services { get; } = new();

    /// <summary>Whether a feature does work that a copy of the book must not do next to its original.</summary>
    public bool HasSideEffects { get; set; }

    /// <summary>Adds a job that is created for each ownership of a partition, and cancelled with it.</summary>
    public void AddPartitionJob(Func<PartitionOwner, IPartitionJob> create) => Owned.Add(owner =>
    {
        var job = create(owner);
        Jobs.Start(job.Options with { Partition = owner.Id }, job.StepAsync, owner.Ended);
    });

    public ValueTask DisposeAsync() => Jobs.DisposeAsync();
}

/// <summary>A feature's background work during one ownership of a partition.</summary>
internal interface IPartitionJob
{
    JobOptions Options { get; }

    /// <inheritdoc cref="JobStep"/>
    ValueTask<NextRun> StepAsync(Job job, CancellationToken cancellationToken);
}

/// <summary>A service that deletes old events in the background.</summary>
internal interface IExpiresEvents
{
    /// <summary>Whether events expire in the category with which a stream's name begins.</summary>
    bool Expires(string stream);
}
