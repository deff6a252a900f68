using Daybook.Coordination;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Diagnostics;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Partition;

/// <summary>
/// Keeps a partition owned: acquires its lease, takes its journal over, replays, runs the owner, and does it again when that one fails
/// (invariant J3). While nobody owns it, work is refused as transient.
/// </summary>
/// <param name="id">The partition.</param>
/// <param name="services">What the partitions share.</param>
/// <param name="send">Carries messages to other partitions.</param>
/// <param name="up">Receives every new owner.</param>
/// <param name="down">Receives the epoch of an owner that has failed, once there is none.</param>
[Unsupervised("The commit path: the health checks report a partition without an owner, or one that stalls.")]
internal sealed partial class PartitionHost(
    PartitionId id, PartitionServices services, Action<TransactionMessage> send, Action<PartitionOwner> up,
    Action<PartitionId, Epoch> down)
    : IAsyncDisposable
{
    /// <summary>How long a book that is being closed waits for handlers that run.</summary>
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(1);

    private readonly ILogger _logger = services.Logging.CreateLogger(LogCategories.Partitions);
    private readonly CancellationTokenSource _stopping = new();
    private readonly Promise<bool> _firstOwner = new(services.Scheduler);
    private readonly Promise<bool> _caughtUp = new(services.Scheduler);
    private readonly FormerCommands _former = new(id, services);
    private readonly ReplayProgress _replay = new(id, services);
    private readonly ConditionLog _followingFails = new(services.Time);
    private volatile PartitionOwner? _owner;
    private PartitionStandby? _standby;
    private Task _running = Task.CompletedTask;
    private int _started;

    public PartitionId Id => id;

    /// <summary>The present owner; null between ownerships.</summary>
    public PartitionOwner? Owner
    {
        get => _owner;
        private set
        {
            _owner = value;
            Changed?.Invoke();
        }
    }

    /// <summary>Whether this process is to own the partition.</summary>
    public bool IsStarted => Volatile.Read(ref _started) != 0;

    /// <summary>Called after <see cref="Owner"/> or <see cref="IsStarted"/> has changed.</summary>
    public Action? Changed { private get; init; }

    public bool IsTakingOver { get; private set; }

    public OwnershipFailures Failures { get; } = new(id, services);

    /// <summary>Completes with the first ownership.</summary>
    public Task FirstOwned => _firstOwner.Task;

    /// <summary>Whether the journal had no records at the first ownership. False before that.</summary>
    public bool BeganEmpty { get; private set; }

    /// <summary>Starts the ownerships; once.</summary>
    public void Start()
    {
        if (Interlocked.Exchange(ref _started, 1) != 0)
            return;
        Changed?.Invoke();
        _running = RunAsync(_stopping.Token);
    }

    public void Post(PartitionInput input)
    {
        if (_owner is { } owner)
            owner.Post(input);
        else if (input is Request request)
            ReplyWithoutOwner(request).Deliver();
    }

    /// <summary>Waits for the first owner of a partition that was started here, for a limited time.</summary>
    public async ValueTask ArrivedAsync(TimeSpan limit)
    {
        if (IsStarted && !_firstOwner.IsSettled)
            await IsDoneWithinAsync(limit, _firstOwner.Task).ConfigureAwait(false);
    }

    /// <summary>Waits until this process has replayed what the present owner has written, or owns the partition itself.</summary>
    /// <returns>False when that takes longer than the limit.</returns>
    public ValueTask<bool> CaughtUpAsync(TimeSpan limit) => IsDoneWithinAsync(limit, Task.WhenAny(_caughtUp.Task, _firstOwner.Task));

    private async ValueTask<bool> IsDoneWithinAsync(TimeSpan limit, Task task)
    {
        using var over = new CancellationTokenSource();
        await Task.WhenAny(task, services.Scheduler.DelayAsync(limit, services.Time, over.Token)).ConfigureAwait(false);
        await services.Scheduler.CancelAsync(over).ConfigureAwait(false);
        return task.IsCompleted;
    }

    public DaybookException NoOwner() => services.Closing.HasBegun ? BookClosing.Error()
        : services.Ownership.Why is null && Failures.Permanent is { } why ? PartitionErrors.Stopped(id, why)
        : services.Stop() is { } stop ? PartitionErrors.BookStopped(stop)
        : PartitionErrors.NoOwner(id, Why);

    public PartitionStatus StatusWithoutOwner() => !IsStarted || services.Ownership.IsForwarded
        ? new(id, null, null, TimeSpan.Zero, null)
        : new(id, null, null, TimeSpan.Zero, Why?.Message ?? "It is being taken over.") { OwnedBy = services.Ownership.Owner };

    /// <inheritdoc cref="PartitionOwner.SettleAsync"/>
    public async Task SettleAsync()
    {
        if (_owner is { } owner && !await owner.SettleAsync().ConfigureAwait(false))
            LogUnsettled(id);
    }

    /// <summary>Ends the ownerships. A book that closes may call it while the partition leaves; each call waits for the end.</summary>
    public async ValueTask DisposeAsync()
    {
        await services.Scheduler.CancelAsync(_stopping).ConfigureAwait(false);
        // a task that several callers await directly continues elsewhere than on the scheduler
        await Task.WhenAny(_running).ConfigureAwait(false);
        await _running.ConfigureAwait(false);
    }

    /// <summary>An error that is not transient would tell the retry of a recorded command that it was never written.</summary>
    private Reply ReplyWithoutOwner(Request request) => NoOwner() switch
    {
        { IsTransient: false, InnerException: DaybookException why } when request is WriteRequest write && !_former.IsNew(write.Id) =>
            write.ReplyWith(PartitionErrors.Stopped(id, why, write.Id)),
        var error => new Reply(request, error),
    };

    private DaybookException? Why => services.Stop() ?? services.Candidacy.Why ?? services.Ownership.Why ?? Failures.Last;

    private async Task RunAsync(CancellationToken stopping)
    {
        using var held = services.Memory.Hold();
        await services.Scheduler.YieldAsync().ConfigureAwait(false); // the caller waits for nothing outside of the process
        while (!stopping.IsCancellationRequested)
        {
            using var term = CancellationTokenSource.CreateLinkedTokenSource(stopping, services.Candidacy.Withdrawn);
            await KeepOwnedAsync(term.Token).ConfigureAwait(false);
            if (services.Candidacy.Why is not null)
                await services.Ownership.DisposeAsync().ConfigureAwait(false);
            await services.Candidacy.ResumedAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        _firstOwner.TrySetException(new OperationCanceledException());
    }

    private async Task KeepOwnedAsync(CancellationToken stopping)
    {
        ILease? lease = null;
        Failures.Repeated = null;
        for (var retries = 0; !stopping.IsCancellationRequested;)
        {
            try
            {
                ThrowIfRefused();
                var acquiring = services.Ownership.AcquireAsync(stopping).AsTask();
                if (!acquiring.IsCompleted)
                {
                    // the process that has the book now may wait for this partition
                    lease = await ReleaseAsync(lease).ConfigureAwait(false);
                    await StandByAsync(acquiring).ConfigureAwait(false);
                }
                var book = await acquiring.ConfigureAwait(false);
                // A lease that is lost is of no more use, and its epoch of none; nor is one of the time before the book was lost.
                if (lease is { Lost.IsCancellationRequested: true } || book.Lost.IsCancellationRequested)
                    lease = await ReleaseAsync(lease).ConfigureAwait(false);
                var span = services.IsObserved ? BookTelemetry.TakeOver(id, stopping) : null;
                await span.RunAsync(async taking =>
                {
                    var standby = Interlocked.Exchange(ref _standby, null) ?? NewStandby(book.Storage);
                    lease ??= await standby.AwaitAsync(book.AcquireLeaseAsync(id, stopping)).ConfigureAwait(false);
                    taking?.AddEvent("leased");
                    ThrowIfRefused();
                    _former.Leased(lease);
                    await OwnAsync(book, lease, standby, taking, stopping).ConfigureAwait(false);
                }).ConfigureAwait(false);
                retries = 0;
                if (PartitionErrors.IsRestart(Failures.Last))
                    continue;
            }
            catch (Exception e)
            {
                IsTakingOver = false;
                if (stopping.IsCancellationRequested)
                    break;
                var why = e as DaybookException ?? new(ErrorCode.StoreFailed, $"Partition {id} could not be taken over: {e.Message}", e);
                Failures.TakeoverFailed(why, wasOwned: _firstOwner.IsSettled);
                retries++;
            }
            if (!stopping.IsCancellationRequested)
                Failures.Report(isRepeated: retries > 1);
            var isOvertaken = PartitionErrors.IsOvertaken(Failures.Last);
            if (isOvertaken)
                await services.Ownership.OvertakenAsync(id).ConfigureAwait(false);
            if (services.Readiness.Refusal is not null)
                await services.Ownership.DisposeAsync().ConfigureAwait(false);
            if (isOvertaken || !services.Ownership.IsHeld || services.Readiness.Refusal is not null) // else it would be taken back
                lease = await ReleaseAsync(lease).ConfigureAwait(false);
            var pause = new Backoff(TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(2)).After(1 + retries);
            await services.Scheduler.DelayAsync(pause, services.Time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        await ReleaseAsync(lease).ConfigureAwait(false);
    }

    /// <summary>Follows the journal while another process owns the book. The replay outlasts a wait that fails.</summary>
    private async ValueTask StandByAsync(Task acquiring)
    {
        if (services is not { Pace: { } pace, Ownership.StandingBy: { } standingBy }
            || await Task.WhenAny(acquiring, standingBy).ConfigureAwait(false) == acquiring)
            return;
        _standby ??= NewStandby(await standingBy.ConfigureAwait(false));
        await _standby.AwaitBookAsync(acquiring, pace).ConfigureAwait(false);
    }

    private PartitionStandby NewStandby(StoredBook book) =>
        new(new JournalFollower(book, IdentityIn(book), NewRecovery), services.Scheduler, services.Time)
        {
            CaughtUp = CaughtUp, Failed = FollowingFailed,
        };

    private void CaughtUp()
    {
        _caughtUp.TrySetResult(true);
        if (services.Ownership.Owner is not null)
            _former.Forget(); // they are outdated, and two windows would exceed the memory budget
    }

    private void FollowingFailed(Exception why)
    {
        services.Candidacy.NoteFailure();
        if (_followingFails.Observe(out _))
            LogNotFollowed(id, why.Message);
    }

    /// <summary>A host that learns late that its consumers cannot run stays up, so it must leave the book to the others.</summary>
    private void ThrowIfRefused()
    {
        if (services.Readiness.Refusal is { } refusal)
            throw PartitionErrors.Unfit(refusal);
    }

    private static async ValueTask<ILease?> ReleaseAsync(ILease? lease)
    {
        if (lease is not null)
            await lease.DisposeAsync().ConfigureAwait(false);
        return null;
    }

    /// <summary>One ownership, from takeover to failure or stop.</summary>
    private async Task OwnAsync(OwnedBook book, ILease lease, PartitionStandby standby, SafeActivity? taking, CancellationToken stopping)
    {
        (var began, IsTakingOver) = (services.Time.GetTimestamp(), true);
        var journal = await TakeOverAsync(book, lease, standby.Follower, stopping).ConfigureAwait(false);
        await using var journalEnd = journal.ConfigureAwait(false);
        taking?.AddEvent("journal taken");
        await CollectAsync(journal, book.Storage.Unnamed, stopping).ConfigureAwait(false);
        await CheckpointBounds.RecordAsync(journal, services.Consumers, stopping).ConfigureAwait(false);
        if (services.Arriving is { } arriving)
            await arriving(id, journal.Epoch, journal.RecoveredNext, stopping).ConfigureAwait(false);
        _replay.Follow(journal.Reader, _logger);
        using var heads = new HeadWorker(id, journal, services);
        var state = await heads.PrepareAsync(indexer => standby.CompleteAsync(journal, indexer, stopping), stopping).ConfigureAwait(false);
        using var index = new IndexWorker(id, journal, services);
        await index.PrepareAsync(state, stopping).ConfigureAwait(false);
        journal.Reader.EntryRead = null;
        taking?.End(); // here, since the owner's work is no part of it
        var ended = new Promise<DaybookException>(services.Scheduler);
        var ids = _former.Replace(state, book.Lease ?? lease);
        var owner = new PartitionOwner(id, lease, journal, state, index, heads, ids, services, send, e => ended.TrySetResult(e));
        Failures.Clear();
        IsTakingOver = false;
        if (!_firstOwner.IsSettled)
            BeganEmpty = journal.RecoveredNext.Value == 0;
        Owner = owner;
        owner.Start(); // only now: what it asks may be answered before this line returns, and the answer needs an owner to go to
        LogOwned(id, journal.Epoch, journal.RecoveredNext);
        ChainWarning.LogIfLong(_logger, id, services.Map.Count, journal.Manifest.PagedLength);
        if (services.IsObserved)
            BookTelemetry.TookOver(id, services.Time.GetElapsedTime(began));
        up(owner);
        _firstOwner.TrySetResult(true);
        using var closing = services.Time.CreateTimer(_ => owner.EndIfBusy(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        using var stop = stopping.Register(() =>
        {
            owner.Stop(services.Closing.HasBegun ? new DaybookException(ErrorCode.Closed, "The book is being closed.")
                : PartitionErrors.Moves());
            closing.Change(s_grace, s_grace / 10);
        });
        using var lost = lease.Lost.Register(() => owner.Stop(PartitionErrors.LeaseLost()));
        using var lostBook = book.Lost.Register(() => owner.Stop(PartitionErrors.LeaseLost()));
        using var watching = services.Time.CreateTimer(
            _ => Watch(owner), null, services.Limits.HandlerTimeout / 4, services.Limits.HandlerTimeout / 4);
        var failure = await ended.Task.ConfigureAwait(false);
        var span = services.IsObserved ? BookTelemetry.Release(id) : null;
        await span.RunAsync(async _ =>
        {
            _former.Keep(state);
            Owner = null;
            if (stopping.IsCancellationRequested)
                await LeaveAsync(journal, owner, index, heads).ConfigureAwait(false);
            else
                StepDown(journal, failure);
        }).ConfigureAwait(false);
    }

    private async ValueTask LeaveAsync(Journal journal, PartitionOwner owner, IndexWorker index, HeadWorker heads)
    {
        if (index.IsRunning || heads.IsRunning || owner.Summaries.IsRunning) // a promotion copies the manifest next
        {
            await IsDoneWithinAsync(s_grace, Task.WhenAll(index.IdleAsync(), heads.IdleAsync(), owner.Summaries.IdleAsync()))
                .ConfigureAwait(false);
        }
        await CloseAsync(journal).ConfigureAwait(false);
        if (services.Leaving is { } left)
            await left(id).ConfigureAwait(false);
    }

    private void StepDown(Journal journal, DaybookException failure)
    {
        Failures.Last = failure;
        down(id, journal.Epoch);
        if (!PartitionErrors.IsRestart(failure))
            LogSteppedDown(id, journal.Epoch, failure);
    }

    private async ValueTask<Journal> TakeOverAsync(OwnedBook book, ILease lease, JournalFollower follower, CancellationToken stopping)
    {
        await services.Sequencer.BeginAsync(book, stopping).ConfigureAwait(false);
        var stored = book.Storage;
        return await new JournalTakeover(
            stored.Ledgers, stored.Coordinator, IdentityIn(stored), services.Scheduler, follower.Reader, follower.Manifest)
        {
            Swept = stored.Ledgers.ListsLocally ? null : services.Time.GetUtcNow().ToUnixTimeSeconds(),
            Ceilings = services.Sequencer.Ceilings.Records,
            Reserve = manifest => services.Sequencer.Ceilings.Reserve(id, manifest),
        }.RunAsync(lease, stopping).ConfigureAwait(false);
    }

    /// <summary>Garbage must not keep a partition from serving.</summary>
    private async ValueTask CollectAsync(Journal journal, IEnumerable<FoundLedger> unnamed, CancellationToken stopping)
    {
        try
        {
            await journal.Side.CollectAsync(unnamed, stopping).ConfigureAwait(false);
        }
        catch (DaybookException e)
        {
            LogNotCollected(id, e.Message);
        }
    }

    private void Watch(PartitionOwner owner)
    {
        if (services.Readiness.Refusal is { } refusal)
            owner.Stop(PartitionErrors.Unfit(refusal));
        owner.EndIfStuck();
        owner.Index.Tick();
        owner.Heads.Tick();
        owner.Journal.Reader.Replayed.Clear();
        owner.Summaries.Tick();
    }

    private JournalIdentity IdentityIn(StoredBook book) =>
        new(book.Id, services.Map.Count, id)
        {
            PreviewNames = book.Naming.HasPreviewNames, Level = book.Level, Placement = services.Map.Rule,
        };

    private PartitionRecovery NewRecovery()
    {
        var (shares, limits) = services.Memory.ForReplay;
        return new(shares.CommandWindow, e => RecoveryPointWriter.LogFailed(_logger, id, e), limits.DirtyHeads);
    }

    /// <summary>A ledger that cannot be closed soon is left to the next owner, which recovers it.</summary>
    private async ValueTask CloseAsync(Journal journal)
    {
        using var late = new CancellationTokenSource(s_grace, services.Time);
        try
        {
            await journal.CloseAsync(late.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is DaybookException or OperationCanceledException)
        {
        }
    }
}
