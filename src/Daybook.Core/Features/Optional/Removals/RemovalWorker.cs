using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Jobs;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>
/// Carries out the unfinished orders in the background. It reads them after each takeover and when it is woken, and is idle while there are
/// none. While it knows one, it keeps waking the owners in other processes, so an order never depends on the caller that placed it.
/// </summary>
/// <remarks>It is one job for the process, because a removal itself restarts the ownerships that it works on.</remarks>
internal sealed partial class RemovalWorker
{
    /// <summary>The places follow a burst of orders together, so they wait while more arrive, but only for so many passes.</summary>
    private const int MostDeferrals = 8;

    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(5));
    private static readonly TimeSpan s_second = TimeSpan.FromSeconds(1);

    /// <summary>A store may take long for one part of a purge.</summary>
    private static readonly TimeSpan s_stuckAfter = TimeSpan.FromMinutes(2);

    private readonly RemovalHost _host;
    private readonly RemovalPass _pass;
    private readonly ILogger _logger;
    private readonly Job _job;
    private readonly Job? _waking;
    private volatile List<RemovalOrder> _known = [];
    private List<RemovalProgress> _unfinished = [];
    private int _waits, _deferrals;
    private bool _hasPlaced, _isWoken, _hasTakenOver, _hasPaused;

    public RemovalWorker(RemovalHost host, FeatureParts parts)
    {
        _host = host;
        _logger = host.Services.Logging.CreateLogger(LogCategories.Partitions);
        var options = new JobOptions("removals")
        {
            First = NextRun.WhenWoken, Time = host.Time, Backoff = s_pauses, StuckAfter = s_stuckAfter,
        };
        Places = parts.Places;
        _pass = new RemovalPass(host, this, (order, partition) =>
            new RemovalRun(order, Create(order, partition), new RemovalContext(host, partition), Store)
            {
                Job = _job!,
                Places = PlacesOf(order),
            });
        _job = parts.Jobs.Start(options with { LogFailure = LogFailure }, StepAsync);
        if (host.Partitions is not LocalPartitionClient)
            _waking = parts.Jobs.Start(options with { Name = "removal-notices" }, WakeOthersAsync);
    }

    /// <inheritdoc cref="FeatureParts.Places"/>
    public IReadOnlyList<IDataPlace> Places { get; }

    /// <summary>Creates what an order removes from a partition, by the order's kind.</summary>
    public Dictionary<string, Func<RemovalOrder, RemovalContext, Removal>> Kinds { get; } = new(StringComparer.Ordinal);

    /// <summary>The kinds of orders that concern only the journals, and no <see cref="IDataPlace"/>.</summary>
    public HashSet<string> JournalKinds { get; } = new(StringComparer.Ordinal);

    public RemovalHost Host => _host;

    /// <summary>Why an order makes no progress here; null if none has failed.</summary>
    public string? Trouble => _known.Count > 0 && _job.Status() is { State: JobState.Failing } status ? status.Reason : null;

    private RemovalStore Store => field ??= new(_host.Storage.Value!.Coordinator, _host.Partitions.Map);

    /// <summary>Notes a new owner in this process.</summary>
    public void Owned()
    {
        if (!Interlocked.Exchange(ref _hasTakenOver, true))
            _job.Wake();
    }

    /// <summary>Has the stored orders read again.</summary>
    public void Wake()
    {
        Volatile.Write(ref _isWoken, true);
        _job.RunNow();
    }

    /// <summary>Stores an order and starts it.</summary>
    /// <returns>False if an unfinished order with other content has its id.</returns>
    public async ValueTask<bool> TryPlaceAsync(RemovalOrder order, CancellationToken cancellationToken)
    {
        await _host.Storage.OpenedAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var force = order.Force && await _host.Running.Level.IsFinalizedAsync(cancellationToken).ConfigureAwait(false);
            var placed = order with { Token = _host.Scheduler.NewId(), Book = _host.Storage.Value!.Id, Force = force };
            return await Store.TryPlaceAsync(placed, CancellationToken.None).ConfigureAwait(false);
        }
        finally
        {
            Volatile.Write(ref _hasPlaced, true);
            Wake(); // a write that failed may have taken effect
        }
    }

    public async ValueTask<RemovalStatus[]> ListAsync(CancellationToken cancellationToken)
    {
        await _host.Storage.OpenedAsync(cancellationToken).ConfigureAwait(false);
        var orders = await Store.ListAsync(cancellationToken).ConfigureAwait(false);
        if (orders.Count > _known.Count)
            Wake();
        return await Task.WhenAll(orders.Select(order => Store.StatusAsync(order, cancellationToken).AsTask())).ConfigureAwait(false);
    }

    /// <summary>What an order removes from a partition.</summary>
    public Removal Create(RemovalOrder order, PartitionId partition) =>
        Kinds.TryGetValue(order.Kind, out var create)
            ? create(order, new RemovalContext(_host, partition))
            : throw new DaybookException(ErrorCode.NewerFormat,
                $"This version does not know removals of the kind '{order.Kind}'. Run the version that started it.");

    /// <summary>Whether all places have followed an order in a partition.</summary>
    public async ValueTask<bool> FollowAsync(
        PartitionOwner owner, RemovalOrder order, RemovalScope scope, IRemovalFindings findings, CancellationToken cancellationToken)
    {
        var isDone = true;
        foreach (var place in PlacesOf(order))
            isDone &= await place.FollowAsync(owner, order, scope, findings, cancellationToken).ConfigureAwait(false);
        return isDone;
    }

    private IReadOnlyList<IDataPlace> PlacesOf(RemovalOrder order) => JournalKinds.Contains(order.Kind) ? [] : Places;

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken cancellationToken)
    {
        if (_host.Storage.Value is null)
            return NextRun.WhenWoken;
        _hasPaused = !Interlocked.Exchange(ref _isWoken, false) && !_hasPaused && Volatile.Read(ref _hasTakenOver)
            && job.Status().State == JobState.Running && _known.Count == 0;
        if (_hasPaused)
            return NextRun.After(s_second); // one read serves the takeovers of all partitions
        Interlocked.Exchange(ref _hasTakenOver, false);
        Volatile.Write(ref _hasPlaced, false);
        var (before, orders) = (_known, await Store.ListAsync(cancellationToken).ConfigureAwait(false));
        _pass.Begin(_known = orders);
        if (before.Except(orders).Any())
            (_host.Partitions as RoutedPartitions)?.Remote.Folds.Forget();
        if (orders.Except(before).Any())
            _waking?.Wake();
        return orders.Count == 0 ? NextRun.WhenWoken : await ContinueAsync(orders, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<NextRun> ContinueAsync(List<RemovalOrder> orders, CancellationToken cancellationToken)
    {
        var edited = new List<(RemovalOrder, RemovalProgress[])>();
        foreach (var order in orders)
        {
            _job.Progress.Begin($"carrying out the {order.Kind} '{order.Id}'");
            edited.Add((order, await _pass.RunAsync(Store, order, cancellationToken).ConfigureAwait(false)));
        }
        if (Volatile.Read(ref _hasPlaced) && ++_deferrals <= MostDeferrals)
            return NextRun.Now;
        _deferrals = 0;
        var unfinished = new List<RemovalProgress>();
        foreach (var (order, progress) in edited)
        {
            await _pass.FollowAsync(Store, order, progress, cancellationToken).ConfigureAwait(false);
            unfinished.AddRange(progress.Where(each => each.Step != RemovalStep.Done).Select(each => each with { Error = null }));
            if (!Array.TrueForAll(progress, each => each.Step == RemovalStep.Done))
                continue;
            foreach (var place in Places)
                await place.FinishAsync(cancellationToken).ConfigureAwait(false);
            Func<Task>? waitForReaders = _pass.Describe(order).EditsRecords ? () => _host.WaitForReadersAsync(cancellationToken) : null;
            await Store.CompleteAsync(order, waitForReaders, cancellationToken).ConfigureAwait(false);
            LogDone(_logger, order.Kind, order.Id);
        }
        if (_pass.Failure is { } failure)
            throw new DaybookException(ErrorCode.StoreFailed,
                $"The {failure.Order.Kind} '{failure.Order.Id}' cannot continue in partition {failure.Partition}: {failure.Reason}");
        (_waits, _unfinished) = (unfinished.SequenceEqual(_unfinished) ? _waits + 1 : 1, unfinished);
        if (_waits == 1)
            _job.Progress.Advance();
        return unfinished.Count == 0 ? NextRun.Now
            : _waking is not null || _host.Partitions.Map.All.All(_host.Local.Router.Owns)
                ? NextRun.After(s_pauses.After(_waits)) // the other owners and the places report their own parts
            : NextRun.Blocked("It waits for partitions that this process does not own.", s_pauses.After(_waits));
    }

    private async ValueTask<NextRun> WakeOthersAsync(Job job, CancellationToken cancellationToken)
    {
        if (_known.Count == 0)
            return NextRun.WhenWoken;
        await Task.WhenAll(_host.Partitions.Map.All.Where(partition => !_host.Local.Router.Owns(partition)).Select(async partition =>
            await _host.Partitions.QueryAsync(new PlaceRemovalQuery(partition, null), cancellationToken).ConfigureAwait(false)))
            .ConfigureAwait(false);
        return NextRun.After(s_second);
    }

    private void LogFailure(Exception error)
    {
        if (_pass.Failure is { } failure)
            LogStuck(_logger, failure.Order.Kind, failure.Order.Id, failure.Partition, failure.Reason);
        else if (error is not DaybookException { IsTransient: true })
            LogUnreadable(_logger, error.Message);
    }

    [LoggerMessage(1371, LogLevel.Warning, "The {Kind} {Id} cannot continue in partition {Partition}, and is tried again: {Reason}")]
    private static partial void LogStuck(ILogger logger, string kind, string id, PartitionId partition, string reason);

    [LoggerMessage(1810, LogLevel.Warning, "Unfinished redactions and deletions cannot be continued: {Reason}")]
    private static partial void LogUnreadable(ILogger logger, string reason);

    [LoggerMessage(1370, LogLevel.Information, "The {Kind} {Id} is complete")]
    private static partial void LogDone(ILogger logger, string kind, string id);
}
