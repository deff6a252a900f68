using System.Collections.Concurrent;
using Daybook.Jobs;
using Daybook.Reactions;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Projections;

/// <summary>What every runner of a host shares. A book adds its parts before it creates the host, or before any runner starts.</summary>
internal sealed record ProjectionRunnerContext(
    IEventDecoder Decoder, ProjectionOptions Options, Scheduler Scheduler, TimeProvider Time, ILogger Logger, Random Random)
{
    /// <summary>How long a job may take to stop. Only code that ignores its cancellation takes longer.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private object? _documentsLock;

    public ProjectionOptions Options { get; } = Valid(Options);

    /// <summary>The book's supervisor. A host without a book has its own.</summary>
    internal JobSupervisor Jobs { get; set; } = new(Scheduler, Time, Logger);

    /// <summary>The book's account. A host without a book has no budget.</summary>
    internal MemoryAccount Memory { get; set; } = MemoryAccount.Unlimited();

    /// <summary>False for a book without traces.</summary>
    internal bool IsObserved { get; set; } = true;

    /// <summary>Which events the projections get, by name. One that is not listed gets those of the application.</summary>
    internal IReadOnlyDictionary<string, EventAudience> Audiences { get; set; } = new Dictionary<string, EventAudience>();

    /// <summary>Lets the runners write together; null if each writes at once.</summary>
    internal WriteRounds? Rounds { get; } = Options.WriteInterval > TimeSpan.Zero ? new(Options.WriteInterval, Scheduler, Time) : null;

    /// <summary>For the builds that replies wait for.</summary>
    internal DocumentCaches Documents => LazyInitializer.EnsureInitialized(ref field, ref _documentsLock, () => new(Memory));

    /// <summary>Watches the sink for lost commits; null if it cannot lose any, or the host is not that of a book.</summary>
    internal SinkWatch? Watch { get; set; }

    /// <summary>Gets the results of claims; null if the host is not that of a book.</summary>
    internal SinkClaims? Claims { get; set; }

    /// <summary>Keeps the retries of parked runners. Set before any runs; null if the host is not that of a book.</summary>
    internal BookProgress? Book { get; set; }

    /// <summary>The place of this process in its book.</summary>
    internal ReadModelSite Site { get; init; } = ReadModelSite.None;

    /// <summary>Records which code writes a projection's version. It precedes each claim.</summary>
    internal Func<string, CancellationToken, ValueTask> RecordCode { get; init; } = static (_, _) => default;

    /// <summary>Finds the link to the other processes of a read model, by its name.</summary>
    internal Func<string, BuildLink> LinkOf { get; set; } = static name => throw new KeyNotFoundException(name);

    /// <summary>Called when a sink has lost commits of a projection on a partition.</summary>
    internal Action<ProjectionId, PartitionId> RolledBack { get; set; } = static (_, _) => { };

    /// <summary>Called before each claim of a read model, because it may have missed a removal.</summary>
    internal ClaimListener Claiming { get; set; } = static (_, _, _) => default;

    /// <summary>The read models that must not be read, by name.</summary>
    internal ConcurrentDictionary<string, MissedRemoval> Missed { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether a runner that did not end may still use its sink.</summary>
    internal bool HasLeftBehind { get; private set; }

    /// <summary>Null under a custom scheduler that must run all work on its own threads.</summary>
    internal IPartRunner? PartRunner =>
        ReferenceEquals(Scheduler, Scheduler.ThreadPool) ? ConcurrentParts.Runner : Scheduler as IPartRunner;

    /// <summary>The holder of a consumer's batches. A paced build has its own, because it keeps them for long.</summary>
    internal MemoryHolder HolderOf(string consumer, bool isPaced = false) =>
        Memory.Holder(isPaced ? $"rebuild/{consumer}" : $"consumer/{consumer}");

    internal Random NewRandom()
    {
        lock (_lock)
            return new(Random.Next());
    }

    internal bool IsOverdue(TimeSpan trouble) => trouble > Options.OverdueAfter;

    /// <returns>False if the job did not stop in time, and was abandoned.</returns>
    internal async ValueTask<bool> TryStopAsync(Job job)
    {
        job.Stop();
        await job.PausedAsync().AsTask().WaitAsync(s_patience, Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Jobs.Remove(job);
        return !job.IsRunning;
    }

    /// <summary>Notes a runner that did not end.</summary>
    internal void LeaveBehind(ProjectionId projection, PartitionId partition)
    {
        HasLeftBehind = true;
        Logger.LeftBehind(projection.Label, partition, s_patience.TotalSeconds);
    }

    private static ProjectionOptions Valid(ProjectionOptions options)
    {
        options.Validate();
        return options;
    }
}
