using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Core.Partition;

/// <summary>Decides which process may own the partitions of a book.</summary>
internal interface IBookOwnership : IAsyncDisposable
{
    /// <summary>Whether the process that owns one partition owns them all.</summary>
    bool IsWhole { get; }

    /// <summary>Why no partition can be owned here; null while one can, or while that is not known yet.</summary>
    DaybookException? Why { get; }

    /// <summary>The process that owns the book, where the coordinator knows; null otherwise.</summary>
    string? Owner { get; }

    /// <summary>False while no partition may be owned here.</summary>
    bool IsHeld { get; }

    /// <summary>Whether another process owns the book and takes the requests of this one.</summary>
    bool IsForwarded => false;

    /// <summary>Completes once the present wait for the whole book has lasted a while; null if there is no such wait.</summary>
    Task<StoredBook>? StandingBy => null;

    /// <summary>Waits until partitions may be owned here.</summary>
    ValueTask<OwnedBook> AcquireAsync(CancellationToken cancellationToken);

    /// <summary>Notes that a partition has a later owner in another process.</summary>
    ValueTask OvertakenAsync(PartitionId partition);
}

/// <summary>The storage of a book of which partitions may be owned here.</summary>
/// <param name="Storage">The storage.</param>
/// <param name="Lease">The lease that all partitions depend on; null where each has only its own.</param>
internal readonly record struct OwnedBook(StoredBook Storage, ILease? Lease)
{
    /// <summary>Cancelled when no partition may be owned here any more.</summary>
    public CancellationToken Lost => Lease?.Lost ?? CancellationToken.None;

    /// <summary>Waits for the lease of a partition, which counts its epochs. The first partition shares the book's, if any.</summary>
    public async Task<ILease> AcquireLeaseAsync(PartitionId partition, CancellationToken cancellationToken) =>
        partition.Value == 0 && Lease is { } lease
            ? new SharedLease(lease)
            : await Storage.AcquireLeaseAsync(partition, cancellationToken).ConfigureAwait(false);

    /// <summary>The book's lease as that of its first partition, whose owner may end many times before the book is released.</summary>
    private sealed class SharedLease(ILease lease) : ILease
    {
        public string Name => lease.Name;

        public Epoch Epoch => lease.Epoch;

        public bool IsValid => lease.IsValid;

        public bool IsSessionAlive => lease.IsSessionAlive;

        public CancellationToken Lost => lease.Lost;

        public ValueTask<bool> ConfirmAsync() => lease.ConfirmAsync();

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}

/// <summary>
/// Decides which process owns the book: the one that holds the lease of partition 0 takes the other partitions too, and gives all of them
/// up when it loses that lease. Two processes that start together would else own some partitions each,
/// and no transaction between those could end.
/// </summary>
/// <param name="storage">What the lease is in.</param>
/// <param name="readiness">Notes that another process has the book.</param>
/// <param name="scheduler">Runs those who wait for the book's lease.</param>
/// <param name="time">Decides how long a lease may take before its holder is asked for.</param>
internal sealed class BookOwnership(Opening<StoredBook> storage, BookReadiness readiness, Scheduler scheduler, TimeProvider time)
    : IBookOwnership
{
    private static readonly PartitionId s_first = new(0);
    private static readonly TimeSpan s_askAfter = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan s_askAgainAfter = TimeSpan.FromSeconds(5);

    private readonly AsyncLock _acquiring = new(scheduler);
    private volatile Promise<StoredBook> _standingBy = new(scheduler);
    private volatile ILease? _lease;
    private volatile DaybookException? _elsewhere;

    /// <summary>Is read after each wait for the lease, because it may have been raised beyond this release meanwhile.</summary>
    public CurrentLevel? Level { get; init; }

    public bool IsWhole => true;

    public DaybookException? Why => storage.Why ?? _elsewhere;

    public string? Owner { get; private set; }

    public bool IsHeld => _lease is { Lost.IsCancellationRequested: false };

    public Task<StoredBook>? StandingBy => IsHeld ? null : _standingBy.Task;

    /// <summary>Whether this process has the lease in a session that is alive. Use it only for routing.</summary>
    public bool IsAlive => _lease is { IsSessionAlive: true };

    /// <summary>Waits until the book is owned here. Not until the partition is: all but the first have a lease of their own.</summary>
    public async ValueTask<OwnedBook> AcquireAsync(CancellationToken cancellationToken)
    {
        using var turn = await _acquiring.EnterAsync(cancellationToken).ConfigureAwait(false);
        var opened = await storage.OpenedAsync(cancellationToken).ConfigureAwait(false);
        if (_lease is not null && !IsHeld)
            await ReleaseAsync().ConfigureAwait(false);
        _lease ??= await AdmitAsync(await WaitAsync(opened, cancellationToken).ConfigureAwait(false), cancellationToken)
            .ConfigureAwait(false);
        (_elsewhere, Owner) = (null, null);
        if (_standingBy.IsSettled)
            _standingBy = new(scheduler);
        return new OwnedBook(opened, _lease);
    }

    /// <summary>The first partition is owned by the book's lease. A later owner has that now, even if this process has not noticed the loss
    /// yet.</summary>
    public ValueTask OvertakenAsync(PartitionId partition) => partition.Value == 0 ? ReleaseAsync() : ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => ReleaseAsync();

    private async ValueTask ReleaseAsync()
    {
        if (Interlocked.Exchange(ref _lease, null) is { } lease)
            await lease.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Gives the lease up unless this release supports the book's level, so that a newer process can take it.</summary>
    private async ValueTask<ILease> AdmitAsync(ILease lease, CancellationToken cancellationToken)
    {
        try
        {
            if (Level is not null)
                await Level.RefreshAsync(cancellationToken).ConfigureAwait(false);
            return lease;
        }
        catch
        {
            await lease.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private async ValueTask<ILease> WaitAsync(StoredBook book, CancellationToken cancellationToken)
    {
        // Later, a holder with the name of this process may be this very request, or another book in the process.
        var wasHeld = await HolderAsync(book, cancellationToken).ConfigureAwait(false) is not null;
        var acquiring = book.AcquireLeaseAsync(s_first, cancellationToken).AsTask();
        for (var patience = s_askAfter; ; patience = s_askAgainAfter)
        {
            await ((Task)acquiring).WaitAsync(patience, time, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (acquiring.IsCompleted) // perhaps only after the time was up
                return await acquiring.ConfigureAwait(false);
            _standingBy.TrySetResult(book);
            var asking = HolderAsync(book, cancellationToken);
            if (await Task.WhenAny(acquiring, asking).ConfigureAwait(false) != asking)
                continue;
            if (await asking.ConfigureAwait(false) is { } holder && (wasHeld || holder != RunningProcess.Here.Name))
                StandBy(holder, $"Another process owns the book: {holder}. This one takes over when that process ends or loses its lease.");
            else if (patience == s_askAgainAfter)
                StandBy(null, "The lease of the book has not been granted yet: the coordinator is slow, or the lease is held elsewhere.");
        }
    }

    private static async Task<string?> HolderAsync(StoredBook book, CancellationToken cancellationToken)
    {
        try
        {
            return await book.HolderOfAsync(s_first, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is DaybookException or OperationCanceledException)
        {
            return null;
        }
    }

    private void StandBy(string? owner, string reason)
    {
        Owner = owner;
        _elsewhere = new DaybookException(ErrorCode.NotOwner, reason);
        readiness.Note(_elsewhere);
    }
}
