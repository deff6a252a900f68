using Daybook.Core.Consumers;
using Daybook.Core.Rpc;
using Daybook.Jobs;
using Daybook.Projections;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook;

/// <summary>
/// Detects stuck work in a book that otherwise looks healthy: partitions without an owner, commands that wait while none completes,
/// transactions in doubt, and projections that halt or fall ever further behind. For the last it compares with what it has seen before.
/// </summary>
internal sealed class ProgressWatch(TimeProvider time, ILogger? logger = null)
{
    private static readonly TimeSpan s_stalled = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_inDoubt = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly CopyWatch _copies = new(time, logger ?? NullLogger.Instance);
    private Dictionary<(ProjectionId, int Build, PartitionId), LagTrend> _before = [], _trends = [];

    /// <summary>The description of a failed check.</summary>
    public static string Summary(int stuck) =>
        stuck == 1 ? "1 part of the book is not making progress." : $"{stuck} parts of the book are not making progress.";

    /// <returns>What is not making progress, and why.</returns>
    public IReadOnlyDictionary<string, object> Look(IReadOnlyList<PartitionStatus> partitions, IReadOnlyList<ProjectionStatus> projections)
    {
        var found = new Dictionary<string, object>();
        foreach (var partition in partitions)
        {
            if (WhyStuck(partition) is { } why)
                found[$"partition {partition.Partition}"] = why;
        }
        var owned = partitions.Where(partition => partition.IsOwned).Select(partition => partition.Partition).ToHashSet();
        lock (_lock)
        {
            (_before, _trends) = (_trends, []); // forgets those that have halted or moved
            foreach (var status in projections.Where(status => owned.Contains(status.Partition) && !status.IsOff))
            {
                if (WhyStuck(status) is { } why)
                    found[$"{status.Projection.Name} on partition {status.Partition}"] = why;
            }
        }
        return found;
    }

    /// <inheritdoc cref="CopyWatch.CheckAsync"/>
    public Task<(bool IsWell, string Description, Dictionary<string, object> Bookies)> CheckCopiesAsync(
        Book book, CancellationToken cancellationToken) => _copies.CheckAsync(book, cancellationToken);

    /// <summary>What is stuck in this process, whichever partitions it owns: critical jobs, an almost full disk, commands of
    /// plugins, and commands that it has sent to other silos.</summary>
    public static IReadOnlyDictionary<string, object> Look(Book book)
    {
        book.Engine.Consumers.Abandoned.Refresh(); // a host calls this every few seconds
        var found = book.Extension?.Quarantined.ToDictionary(each => each.Key, each => (object)$"is quarantined: {each.Value}") ?? [];
        if (book.Storage.Value?.Ledgers.FreeBytes is { } free && free < book.Options.LowDiskBytes)
            found["disk"] = $"has only {free >> 20:N0} MiB left for the ledgers (option {nameof(DaybookOptions.LowDiskBytes)})";
        if (book.Node.Serving.Trouble is { } trouble)
            found["node"] = $"cannot serve. {trouble}";
        if (book.Client.Partitions is RoutedPartitions { Remote: var remote })
            AddUnanswered(found, remote);
        foreach (var (projection, lag) in book.Deploys.Behind.Where(each => each.Lag.Kind == LagKind.Parked))
            found[$"projection {projection}"] = lag.Reason;
        foreach (var (projection, what) in book.Deploys.Missing)
            found[$"projection {projection}"] = what;
        return found.Concat(StuckJobs(book, critical: true)).ToDictionary();
    }

    /// <summary>The jobs that have work and make no progress, with what each is doing and why.</summary>
    public static IEnumerable<KeyValuePair<string, object>> StuckJobs(Book book, bool critical)
    {
        if (book.Jobs.Status().Where(job => job.IsStuck).ToList() is not [_, ..] stuck)
            return [];
        var halted = book.Projections.Status.Where(IsHalted).Select(status => (status.Projection.Name, status.Partition.Value)).ToHashSet();
        return stuck.Where(job => !IsAmong(halted, job)).OrderByDescending(job => job.IsCritical).DistinctBy(job => job.Title())
            .Where(job => job.IsCritical == critical).Select(job => KeyValuePair.Create($"job {job.Title()}", (object)job.Problem()));
    }

    /// <summary>Why only a restart can help; null if that is not so.</summary>
    public static string? WhyRestart(Book book) =>
        book.Jobs.Status().FirstOrDefault(job => job.NeedsRestart) is { } hung ? $"The job {hung.Title()} {hung.Problem()}" : null;

    /// <summary>Why a client of silos must restart, and why it cannot serve calls now; each null if that is not so.</summary>
    public static (string? Restart, string? NotReady) StateOfClient(BookHost client) =>
        (((RemoteBookHost)client).Connection.Replaced, ((RemoteBookHost)client).Connection.WhyNotReady);

    /// <summary>What is stuck, as far as a client of silos can tell.</summary>
    public static async Task<IReadOnlyDictionary<string, object>> LookAtClientAsync(BookHost client, CancellationToken cancellationToken)
    {
        var host = (RemoteBookHost)client;
        var found = await host.FindProblemsAsync(cancellationToken).ConfigureAwait(false);
        if (host.Remote is { } remote)
            AddUnanswered(found, remote);
        return found;
    }

    /// <summary>Stuck jobs that are not critical, what the checks of keys and unique values have found, and the read models that are
    /// being built next to another release. The book still works, but an operator should look.</summary>
    public static IReadOnlyDictionary<string, object> FindingsOf(Book book) => book.Findings.Describe()
        .Concat(StuckJobs(book, critical: false))
        .Concat(LaggingSubscriptions(book))
        .Concat(book.Engine.Consumers.Abandoned.Findings)
        .Concat(book.Engine.Progress.Pauses.Findings)
        .Concat(book.Deploys.Behind.Select(each => KeyValuePair.Create($"projection {each.Projection}", (object)each.Lag.Reason)))
        .Concat(book.Deploys.Refilling.Select(each => KeyValuePair.Create($"read model {each}", (object)"is restoring what its sink lost")))
        .ToDictionary();

    /// <summary>The subscriptions that fall behind.</summary>
    public static IEnumerable<KeyValuePair<string, object>> LaggingSubscriptions(Book book) => book.Engine.Consumers.Subscriptions.Findings
        .Select(each => KeyValuePair.Create($"subscription {each.Subscription} on partition {each.Partition}", (object)each.Problem));

    /// <inheritdoc cref="SubscriptionWatch.LookAsync"/>
    public static Task LookAtSubscriptionsAsync(Book book, CancellationToken cancellationToken) =>
        book.Engine.Consumers.Subscriptions.LookAsync(cancellationToken);

    /// <inheritdoc cref="DeployWatch.WhyNotReadyAsync"/>
    public static Task<string?> WhyReadsWaitAsync(Book book, CancellationToken cancellationToken) =>
        book.Deploys.WhyNotReadyAsync(cancellationToken);

    /// <summary>A host holds calls back until the first attempt to open the read models has ended, whatever its result. A book
    /// whose read models belong to another one refuses commands, and a node outside its cluster cannot forward them.</summary>
    /// <returns>Null if none of this is the case.</returns>
    public static string? WhyCallsWait(Book book) => book.Node.Network is { IsMember: false }
        ? "This node has not joined its cluster yet, or is leaving it."
        : book.Node.WhyNotReady ?? book.Beginning.Refusal?.Message ?? book.Storage.Why?.Message
            ?? (book.Beginning.IsOver ? null : book.ReadModelsError);

    /// <summary>The name and partition in the status of the consumer that a job runs, whichever build that is.</summary>
    public static (string Name, int Partition)? ConsumerOf(JobStatus job) =>
        job is { IsCritical: true, Instance: { } name, Partition: { } partition }
            ? (job.Name == "projection" ? name.Split(' ')[0] : ProjectionId.ReactionPrefix + name, partition)
            : null;

    /// <summary>A consumer that has halted is reported at once from its own status, and must not count twice.</summary>
    private static bool IsAmong(HashSet<(string, int)> halted, JobStatus job) =>
        job.State is JobState.Waiting or JobState.Failing && ConsumerOf(job) is { } consumer && halted.Contains(consumer);

    /// <summary>A consumer that is overdue while it runs is reported as a job.</summary>
    public static bool IsHalted(ProjectionStatus status) => status is { State: ProjectionState.Parked or ProjectionState.Stopped }
        or { IsOverdue: true, State: ProjectionState.Starting or ProjectionState.Retrying };

    private static void AddUnanswered(Dictionary<string, object> found, RemotePartitions remote)
    {
        for (var number = 0; number < remote.Map.Count; number++)
        {
            if (remote.CommandsWaitingFor(new PartitionId(number)) is var waiting && waiting > s_stalled)
                found[$"owner of partition {number}"] = NoneCompleted(waiting);
        }
    }

    private static string NoneCompleted(TimeSpan waiting) =>
        $"has commands waiting, and none has completed for {waiting.TotalSeconds:F0} s";

    private static string? WhyStuck(PartitionStatus status) => status switch
    {
        { IsOwned: false, OwnedBy: null, Error: { } error } => $"has no owner: {error}",
        { StalledFor: var stalled } when stalled > s_stalled => $"has waited {stalled.TotalSeconds:F0} s for its ledger",
        { InDoubtFor: var doubt } when doubt > s_inDoubt => $"has a transaction that has been in doubt for {doubt.TotalSeconds:F0} s",
        { CommandsWaitingFor: var waiting } when waiting > s_stalled => NoneCompleted(waiting),
        _ => null,
    };

    private string? WhyStuck(ProjectionStatus status)
    {
        if (status.State == ProjectionState.Paused) // it is meant to fall behind, and is among the findings
            return null;
        if (IsHalted(status))
            return $"{status.State}: {status.Error}";
        if (status.IsIncomplete)
            return $"Incomplete: {status.Error}";
        if (status.IsOutOfOrder)
            return $"Out of order: {status.Problem}";
        var key = (status.Projection, status.Build, status.Partition);
        return (_trends[key] = _before.GetValueOrDefault(key) ?? new(time)).Look(status.Checkpoint, status.Head);
    }
}
