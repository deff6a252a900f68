using Daybook.ZooKeeper.Sessions;
using Daybook.ZooKeeper.Watches;
using Daybook.ZooKeeper.Wire;

namespace Daybook.ZooKeeper;

public sealed partial class ZooKeeperClient
{
    /// <summary>Creates a node.</summary>
    /// <param name="path">Its path; a sequential one gets ten digits appended.</param>
    /// <param name="data">Its data.</param>
    /// <param name="mode">How long it lives and whether it is numbered.</param>
    /// <param name="acl">The permissions of each identity; null for <see cref="ZooKeeperOptions.Acl"/>.</param>
    /// <param name="timeToLive">For the TTL modes, how long the node may stay unchanged and childless before it is deleted.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The node's actual path and its metadata. <see cref="NodeStat.CreatedZxid"/> serves as a fencing token.</returns>
    /// <exception cref="ZooKeeperException">
    /// For example, the node exists (<see cref="ZooKeeperError.NodeExists"/>) or its parent does not (<see cref="ZooKeeperError.NoNode"/>).
    /// If the outcome is unknown, look for the node by a unique part of its name and, if it is ephemeral, by its owner.
    /// </exception>
    public Task<CreatedNode> CreateAsync(
        string path, ReadOnlyMemory<byte> data = default, CreateMode mode = CreateMode.Persistent, IReadOnlyList<ZooKeeperAcl>? acl = null,
        TimeSpan? timeToLive = null, CancellationToken cancellationToken = default)
    {
        var create = new ZooKeeperOperation.Create(path, data, mode, acl ?? _options.Acl, timeToLive);
        create.Check();
        return SendAsync(
            () => new Request<CreatedNode>(Scheduler, create.Code, path, create.Body(create.ServerPath(_session.Servers)).Written,
                ReadCreated),
            cancellationToken);
    }

    /// <summary>Deletes a node.</summary>
    /// <param name="path">The node.</param>
    /// <param name="version">The expected data version, or -1 for any version.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public Task DeleteAsync(string path, int version = AnyVersion, CancellationToken cancellationToken = default) =>
        SendAsync(OpCode.Delete, path, body => body.Int(version), NoResult, cancellationToken);

    /// <summary>Returns a node's metadata, or null if the node does not exist.</summary>
    public Task<NodeStat?> ExistsAsync(string path, CancellationToken cancellationToken = default) =>
        ExistsAsync(path, null, cancellationToken);

    /// <summary>
    /// Returns a node's metadata, or null if it does not exist, and sets a one-time watch for its creation, update or deletion.
    /// </summary>
    public async Task<Watched<NodeStat?>> ExistsAndWatchAsync(string path, CancellationToken cancellationToken = default)
    {
        var changed = new OneShotWatch(Scheduler);
        return new Watched<NodeStat?>(await ExistsAsync(path, changed, cancellationToken).ConfigureAwait(false), changed);
    }

    /// <summary>Returns a node's data and metadata.</summary>
    public Task<NodeData> GetAsync(string path, CancellationToken cancellationToken = default) => GetAsync(path, null, cancellationToken);

    /// <summary>Returns a node's data, and sets a one-time watch for its update or deletion.</summary>
    public async Task<Watched<NodeData>> GetAndWatchAsync(string path, CancellationToken cancellationToken = default)
    {
        var changed = new OneShotWatch(Scheduler);
        return new Watched<NodeData>(await GetAsync(path, changed, cancellationToken).ConfigureAwait(false), changed);
    }

    /// <summary>Sets a node's data.</summary>
    /// <param name="path">The node.</param>
    /// <param name="data">The data.</param>
    /// <param name="version">The expected data version, or -1 for any version.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public Task<NodeStat> SetAsync(string path, ReadOnlyMemory<byte> data, int version = AnyVersion,
        CancellationToken cancellationToken = default) =>
        SendAsync(
            OpCode.SetData, path, body => body.Buffer(data.Span).Int(version), static (ref JuteReader r) => r.Stat(), cancellationToken);

    /// <summary>Lists a node's children.</summary>
    public Task<NodeChildren> ChildrenAsync(string path, CancellationToken cancellationToken = default) =>
        ChildrenAsync(path, null, cancellationToken);

    /// <summary>Lists a node's children, and sets a one-time watch for an added or removed child.</summary>
    public async Task<Watched<NodeChildren>> ChildrenAndWatchAsync(string path, CancellationToken cancellationToken = default)
    {
        var changed = new OneShotWatch(Scheduler);
        return new Watched<NodeChildren>(await ChildrenAsync(path, changed, cancellationToken).ConfigureAwait(false), changed);
    }

    /// <summary>
    /// Waits for the connected server to catch up with the leader. A subsequent read sees every write that was acknowledged before this
    /// call.
    /// </summary>
    public Task SyncAsync(string path = "/", CancellationToken cancellationToken = default) =>
        SendAsync(OpCode.Sync, path, null, NoResult, cancellationToken);

    /// <summary>
    /// A read that sees every write that was answered before, to any client (invariant C8). It follows the sync without waiting for its
    /// answer, since the server keeps the order of a session.
    /// </summary>
    internal async Task<T> ReadFreshAsync<T>(string path, Func<Task<T>> read, CancellationToken cancellationToken)
    {
        var sync = NewRequest(OpCode.Sync, path, null, NoResult);
        var syncing = SendOnceAsync(sync, cancellationToken); // one that was throttled and sent again would come after the read
        var reading = read();
        await Task.WhenAll(syncing, reading).ConfigureAwait(false);
        return await reading.ConfigureAwait(false);
    }

    private Task<NodeStat?> ExistsAsync(string path, OneShotWatch? watcher, CancellationToken cancellationToken)
    {
        PathRules.Check(path);
        return SendAsync(
            () => new Request<NodeStat?>(Scheduler, OpCode.Exists, path, Reading(path, false), static (ref JuteReader r) => r.Stat())
            {
                AtWriting = Watching(watcher, OneShotKind.Data, path),
                OnError = static error => (error == ZooKeeperError.NoNode, null),
                Answered = Noting(watcher, path, error => error switch
                {
                    ZooKeeperError.None => OneShotKind.Data,
                    ZooKeeperError.NoNode => OneShotKind.Existence,
                    _ => null,
                }),
            },
            cancellationToken);
    }

    private Task<NodeData> GetAsync(string path, OneShotWatch? watcher, CancellationToken cancellationToken) => ReadAsync(
        OpCode.GetData, path, watcher, OneShotKind.Data, static (ref JuteReader r) => new NodeData(r.Buffer(), r.Stat()),
        cancellationToken);

    private Task<NodeChildren> ChildrenAsync(string path, OneShotWatch? watcher, CancellationToken cancellationToken) => ReadAsync(
        OpCode.GetChildren2, path, watcher, OneShotKind.Children, static (ref JuteReader r) => new NodeChildren(r.Texts(), r.Stat()),
        cancellationToken);

    private Task<T> ReadAsync<T>(
        OpCode operation, string path, OneShotWatch? watcher, OneShotKind kind, ReplyReader<T> read, CancellationToken cancellationToken)
    {
        PathRules.Check(path);
        return SendAsync(
            () => new Request<T>(Scheduler, operation, path, Reading(path, false), read)
            {
                AtWriting = Watching(watcher, kind, path),
                Answered = Noting(watcher, path, error => error == ZooKeeperError.None ? kind : null),
            },
            cancellationToken);
    }

    private ReadOnlyMemory<byte> Reading(string path, bool watch) => new JuteWriter().Text(Server(path)).Bool(watch).Written;

    /// <summary>Decides, in the order of the connection, whether the server has to be asked for the watch.</summary>
    private Func<ReadOnlyMemory<byte>?>? Watching(OneShotWatch? watcher, OneShotKind kind, string path) =>
        watcher is null ? null : () =>
        {
            _session.Watches.InFlight.Asked(path, null);
            return Reading(path, watch: !_session.Watches.IsCovered(kind, path));
        };

    /// <summary>Notes the watch with the reply, before any later frame is looked at.</summary>
    private Action<ZooKeeperError>? Noting(OneShotWatch? watcher, string path, Func<ZooKeeperError, OneShotKind?> kindOf) =>
        watcher is null ? null : error =>
        {
            _session.Watches.InFlight.Answered(path, null);
            if (kindOf(error) is { } kind)
                _session.Watches.Add(kind, path, watcher);
        };

    private CreatedNode ReadCreated(ref JuteReader reader) => new(Client(reader.Text()), reader.Stat());

    private static bool NoResult(ref JuteReader _) => true;

    /// <summary>Sends a request whose body is a path, followed by the arguments, if any.</summary>
    private Task<T> SendAsync<T>(
        OpCode operation, string path, Action<JuteWriter>? arguments, ReplyReader<T> read, CancellationToken cancellationToken)
    {
        PathRules.Check(path);
        return SendAsync(() => NewRequest(operation, path, arguments, read), cancellationToken);
    }

    private Request<T> NewRequest<T>(OpCode operation, string path, Action<JuteWriter>? arguments, ReplyReader<T> read)
    {
        var body = new JuteWriter().Text(Server(path));
        arguments?.Invoke(body);
        return new Request<T>(Scheduler, operation, path, body.Written, read);
    }
}
