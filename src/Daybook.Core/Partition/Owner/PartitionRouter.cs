using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Jobs;
using Daybook.Scheduling;

namespace Daybook.Core.Partition;

/// <summary>
/// The partitions of a book as one process sees them: starts and stops those that it is to own, carries messages between them,
/// notifies each of the others' owners.
/// </summary>
internal sealed class PartitionRouter : IAsyncDisposable
{
    private readonly PartitionHost[] _hosts;
    private readonly PartitionServices _services;
    private readonly Action<PartitionOwner> _owned;
    private readonly ITransport _transport;
    private readonly Action<TransactionMessage> _deliver;
    private int _era;
    private long _changes;

    /// <param name="services">What the partitions share.</param>
    /// <param name="owned">Receives every new owner.</param>
    public PartitionRouter(PartitionServices services, Action<PartitionOwner> owned)
    {
        (_services, _owned, _transport, _deliver) = (services, owned, services.Transport, Deliver);
        (Map, Closing) = (services.Map, services.Closing);
        _hosts = [.. Enumerable.Range(0, Map.Count).Select(i => NewHost(new PartitionId(i)))];
    }

    public PartitionMap Map { get; }

    /// <summary>Ends the waits of clients when the book is closed.</summary>
    public BookClosing Closing { get; }

    /// <summary>Grows after each change of <see cref="Owns"/> or <see cref="IsStarted"/>, for those who cache what follows from them.
    /// </summary>
    public long Changes => Interlocked.Read(ref _changes);

    public SequenceClock Clock => _services.Sequencer.Clock;

    public Scheduler Scheduler => _services.Scheduler;

    public JobSupervisor Jobs => _services.Jobs;

    /// <inheritdoc cref="PartitionServices.Ids"/>
    public IdDirectory? Ids => _services.Ids;

    /// <summary>Whether read models of another book would make this one refuse commands: it is new to their database, or no partition had
    /// a record when this process first owned it.</summary>
    public bool MayBeSecond => _services.Readiness.IsNewcomer || Array.TrueForAll(_hosts, static host => host.BeganEmpty);

    /// <summary>The error for commands to the second of two books that share their read models; null otherwise.</summary>
    public DaybookException? Refusal => _services.Readiness.Conflict is { } conflict && MayBeSecond
        ? PartitionErrors.SecondBook(conflict)
        : null;

    /// <inheritdoc cref="PartitionServices.Stop"/>
    public DaybookException? Stop => _services.Stop();

    public FailedWork FailedWork => _services.FailedWork;

    /// <summary>Completes when every partition has had an owner here.</summary>
    public Task Owned => Task.WhenAll(_hosts.Select(host => host.FirstOwned));

    /// <summary>Whether a partition has its lease, and no owner yet.</summary>
    public bool IsTakingOver => Array.Exists(_hosts, static host => host.IsTakingOver);

    /// <summary>The error of a partition that is being taken over after several failures; null if there is none.</summary>
    public DaybookException? RetriedTakeover =>
        Array.Find(_hosts, static host => host is { IsTakingOver: true, Failures.Repeated: not null })?.Failures.Repeated;

    /// <summary>Starts all partitions.</summary>
    public void Start()
    {
        foreach (var host in _hosts)
            host.Start();
    }

    /// <summary>Has this process own a partition from now on, as soon as no other does. Does nothing for one that was started.</summary>
    public void Start(PartitionId partition)
    {
        if (!Closing.HasBegun)
            _hosts[partition.Value].Start();
    }

    /// <summary>Has this process own a partition no longer: what is under way there is refused or in doubt,
    /// and its lease is released.</summary>
    public async ValueTask StopAsync(PartitionId partition)
    {
        if (!_hosts[partition.Value].IsStarted)
            return;
        var stopped = Interlocked.Exchange(ref _hosts[partition.Value], NewHost(partition));
        NoteChange();
        await stopped.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Takes a recovery point for a next owner that does not follow the journal yet, while the partition still serves.</summary>
    public ValueTask PrepareToStopAsync(PartitionId partition) => _hosts[partition.Value].Owner?.PrepareToLeaveAsync()
        ?? ValueTask.CompletedTask;

    /// <summary>Lets a partition that is about to stop finish its transactions. It accepts no commands afterwards.</summary>
    public Task SettleAsync(PartitionId partition) => Closing.HasBegun ? Task.CompletedTask : _hosts[partition.Value].SettleAsync();

    /// <summary>The same for all partitions.</summary>
    public Task SettleAsync() => Task.WhenAll(_hosts.Select(host => SettleAsync(host.Id)));

    /// <summary>Has this process own a partition as soon as no other does, and waits until it has caught up with the present
    /// owner.</summary>
    /// <returns>False when that takes longer than the limit.</returns>
    public ValueTask<bool> FollowAsync(PartitionId partition, TimeSpan limit)
    {
        Start(partition);
        return _hosts[partition.Value].CaughtUpAsync(limit);
    }

    /// <inheritdoc cref="PartitionHost.ArrivedAsync"/>
    public ValueTask ArrivedAsync(PartitionId partition, TimeSpan limit) => _hosts[partition.Value].ArrivedAsync(limit);

    /// <summary>Whether a partition has an owner here.</summary>
    public bool Owns(PartitionId partition) => _hosts[partition.Value].Owner is not null;

    /// <inheritdoc cref="PartitionHost.IsStarted"/>
    public bool IsStarted(PartitionId partition) => _hosts[partition.Value].IsStarted;

    /// <summary>The offset after the last durable record of a partition that is owned here; null for any other.</summary>
    public JournalOffset? HeadOf(PartitionId partition) => _hosts[partition.Value].Owner?.Feed.Head;

    /// <inheritdoc cref="PartitionOwner.LeasedHead"/>
    public JournalOffset? LeasedHeadOf(PartitionId partition) => _hosts[partition.Value].Owner?.LeasedHead;

    /// <summary>Renews the leases of this process's owners that have lapsed. Whoever relies on one must still check it.</summary>
    public async ValueTask RenewLeasesAsync()
    {
        foreach (var host in _hosts)
        {
            if (host.Owner?.Feed.Lease is { } lease)
                await lease.ConfirmAsync().ConfigureAwait(false);
        }
    }

    /// <summary>The feed of a partition that is owned here; null for any other.</summary>
    public PartitionFeed? FeedOf(PartitionId partition) => _hosts[partition.Value].Owner?.Feed;

    /// <summary>
    /// Takes a message from another process. A coordinator that finds no owner here is told so: it ends the attempt and gives its locks
    /// back, instead of waiting for the next owner. All other messages are sent again by their senders.
    /// </summary>
    public void Receive(TransactionMessage message)
    {
        if (Owns(message.To))
            Post(message.To, message);
        else if (message.RefusedBy(PartitionErrors.NoOwner(message.To, null)) is { } refusal)
            _transport.Send(refusal, _deliver);
    }

    public void Post(PartitionId partition, PartitionInput input)
    {
        if (!Closing.HasBegun)
            _hosts[partition.Value].Post(input);
        else
            (input as Request)?.Fail(BookClosing.Error());
    }

    /// <summary>Has all partitions that are owned here go on with another model. A later owner begins with it.</summary>
    public void Adopt(BookModel model) => PostToOwners(() => new ModelChanged(model));

    /// <summary>Has all partitions that are owned here unload the states that have a <see cref="FoldDependency"/>.</summary>
    public void Invalidate() => PostToOwners(() => new DependencyChanged());

    /// <summary>Ends every ownership here. Each partition is taken over again as soon as this process may own one.</summary>
    public void StepDown(DaybookException why) => PostToOwners(() => new OwnershipEnding(why));

    /// <exception cref="DaybookException"><see cref="ErrorCode.NotOwner"/>, <see cref="ErrorCode.Closed"/>,
    /// or why it cannot have an owner.</exception>
    public PartitionOwner OwnerOf(PartitionId partition) => Closing.HasBegun
        ? throw BookClosing.Error()
        : _hosts[partition.Value].Owner ?? throw _hosts[partition.Value].NoOwner();

    /// <summary>The owners in this process.</summary>
    public IEnumerable<PartitionOwner> Owners => _hosts.Select(host => host.Owner).OfType<PartitionOwner>();

    public IReadOnlyList<PartitionStatus> Status() => Array.ConvertAll(_hosts, host => host.Owner?.Status() ?? host.StatusWithoutOwner());

    /// <summary>Ends all partitions together: another process waits to take them over.</summary>
    public async ValueTask DisposeAsync()
    {
        Closing.Begin();
        await Task.WhenAll(Owners.Select(owner => owner.PrepareToCloseAsync())).ConfigureAwait(false);
        await Task.WhenAll(_hosts.Select(host => host.DisposeAsync().AsTask())).ConfigureAwait(false);
    }

    /// <summary>
    /// Gives a message to its receiver, here or in another process. In a book that is owned as a whole, one that finds no owner is lost,
    /// and the coordinator is notified. An owner that comes meanwhile is announced, one that goes is too:
    /// so the coordinator learns of each request that was not received.
    /// </summary>
    private void Deliver(TransactionMessage message)
    {
        Post(message.To, message);
        if (Owns(message.To) || TrySendAway(message))
            return;
        if (message.To != message.Transaction.Coordinator)
            Post(message.Transaction.Coordinator, new PeerDown(message.To, null));
        else if (message is QueryMessage query)
            Post(query.From, new PeerDown(message.To, null));
    }

    private PartitionHost NewHost(PartitionId partition) =>
        new(partition, _services, Send, Announce, AnnounceDown) { Changed = NoteChange };

    private void NoteChange() => Interlocked.Increment(ref _changes);

    private void Send(TransactionMessage message)
    {
        try
        {
            _transport.Send(message, _deliver);
        }
        catch (Exception e) when (Unsendable.Substitute(message, e) is { } substitute)
        {
            Send(substitute);
        }
    }

    private bool TrySendAway(TransactionMessage message)
    {
        try
        {
            return _transport.TrySendAway(message);
        }
        catch (Exception e) when (Unsendable.Substitute(message, e) is { } substitute)
        {
            Deliver(substitute);
            return true;
        }
    }

    private void Announce(PartitionOwner owner)
    {
        Notify(owner.Id, () => new PeerUp(owner.Id, owner.Journal.Epoch));
        var era = Clock.Now.Era;
        foreach (var each in Interlocked.Exchange(ref _era, era) == era ? [owner] : Owners)
            _services.Sequencer.RenewIfOutdated(each, Jobs);
        _owned(owner);
    }

    private void AnnounceDown(PartitionId partition, Epoch ended) => Notify(partition, () => new PeerDown(partition, ended));

    /// <summary>Notifies the other partitions that have a transaction in flight. The rest need not know, and with thousands of
    /// partitions it would cost most of the time that the opening of a book takes.</summary>
    private void Notify(PartitionId about, Func<PartitionInput> notification)
    {
        foreach (var host in _hosts)
        {
            if (host.Id != about && host.Owner is { MayWaitForPeers: true } owner)
                owner.Post(notification());
        }
    }

    private void PostToOwners(Func<PartitionInput> input)
    {
        foreach (var host in _hosts)
            host.Owner?.Post(input());
    }
}
