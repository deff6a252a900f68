using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Ledgers;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>The parts of a book that a removal works with.</summary>
/// <param name="Storage">The stores.</param>
/// <param name="Services">What the partitions share.</param>
/// <param name="Local">The partitions of this process.</param>
/// <param name="Partitions">All partitions.</param>
/// <param name="Book">Records the engine's events.</param>
/// <param name="Sink">Returns the sink of the read models, or throws if it is not open; null if the program has no timers.</param>
internal sealed record RemovalHost(
    Opening<StoredBook> Storage, PartitionServices Services, LocalPartitionClient Local, IPartitionClient Partitions, IReactingBook Book,
    Func<IProjectionSink>? Sink)
{
    /// <summary>The clock for waits.</summary>
    public TimeProvider Time => Services.Scheduler.RunningClock(Services.Time);

    public Scheduler Scheduler => Services.Scheduler;

    /// <summary>The book in this process.</summary>
    public required Book Running { get; init; }

    /// <summary>Has the book's stores get rid of deleted bytes. The <see cref="ReadModelPlace"/> does that for the sinks.</summary>
    public async ValueTask PurgeAsync(CancellationToken cancellationToken)
    {
        var storage = Storage.Value!;
        foreach (var store in new object[] { storage.Ledgers, storage.Coordinator }.OfType<IPurgingStore>())
            await store.PurgeAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Without a network, no other process can read a local store.</summary>
    public Task WaitForReadersAsync(CancellationToken cancellationToken) =>
        Partitions is LocalPartitionClient && Storage.Value!.Ledgers.ListsLocally ? Task.CompletedTask
        : Scheduler.DelayAsync(RemovalStore.Notice, Time, cancellationToken);
}

/// <summary>One partition of a <see cref="RemovalHost"/>.</summary>
internal sealed record RemovalContext(RemovalHost Host, PartitionId Partition)
{
    private static readonly TimeSpan s_look = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan s_longestDrain = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_longestTakeover = TimeSpan.FromSeconds(10);

    /// <summary>The present owner. It throws if this process has none.</summary>
    public PartitionOwner Owner => Host.Local.Router.OwnerOf(Partition);

    /// <summary>Records an event of the engine in the partition's own stream, once for a name.</summary>
    public async ValueTask<Position> RecordAsync(object @event, string name, CancellationToken cancellationToken)
    {
        var id = CommandId.From("daybook.removal", $"{Host.Book.OwnStreamIn(Partition)}/{name}");
        var outcome = await Host.Book.RecordAsync(Partition, @event, id, cancellationToken).ConfigureAwait(false);
        return (outcome as Outcome.Accepted)?.Position
            ?? throw new DaybookException(ErrorCode.Unavailable, $"Partition {Partition} has not recorded an event: {outcome}.");
    }

    /// <summary>Ends the ownership and waits for the next, which has none of its states, entries or readers. New requests to this process
    /// wait meanwhile.</summary>
    public async ValueTask<PartitionOwner> RestartAsync(CancellationToken cancellationToken)
    {
        var (owner, local) = (Owner, Host.Local);
        await owner.PrepareToLeaveAsync().ConfigureAwait(false);
        local.Pause.Begin();
        try
        {
            await WaitAsync(() => local.IsIdle, s_longestDrain, cancellationToken).ConfigureAwait(false);
            await owner.SettleAsync().ConfigureAwait(false);
            owner.Stop(PartitionErrors.Restarts());
            await WaitAsync(HasNext, s_longestTakeover, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            local.Pause.End();
        }
        return Owner is var next && next != owner ? next : throw PartitionErrors.NoOwner(Partition, null);

        bool HasNext() => !local.Router.IsStarted(Partition) || local.Router.Closing.HasBegun
            || local.Router.Owners.Any(other => other.Id == Partition && other != owner);
    }

    private async ValueTask WaitAsync(Func<bool> condition, TimeSpan limit, CancellationToken cancellationToken)
    {
        var start = Host.Time.GetTimestamp();
        do
            await Host.Scheduler.DelayAsync(s_look, Host.Time, cancellationToken).ConfigureAwait(false);
        while (!condition() && Host.Time.GetElapsedTime(start) < limit);
    }
}
