using System.Text;
using Daybook.Coordination;
using Daybook.ZooKeeper.Recipes;
using Daybook.ZooKeeper.Wire;

namespace Daybook.ZooKeeper.Coordination;

/// <summary>
/// Stores a book's metadata and leases (ownership locks) in ZooKeeper, shared by all processes that use the same root path.
/// </summary>
/// <remarks>
/// <para>It uses the root's children <c>records</c>, <c>leases</c> and <c>epochs</c>, and leaves other nodes alone.</para>
/// <para>The coordinator recovers from lost connections and expired sessions. If no server is reachable, a call waits until the session
/// ends (4/3 of the session timeout), and then for <see cref="ZooKeeperOptions.ConnectTimeout"/>. It then fails with
/// <see cref="ErrorCode.Unavailable"/>, or with <see cref="InDoubtException"/> for a write that may have taken effect. A cancelled write
/// may also have taken effect. A read sees every write acknowledged to any client before it, but base decisions on
/// conditional writes.</para>
/// </remarks>
public sealed class ZooKeeperCoordinator : ICoordinator, IProcessList, IRecordList, IAsyncDisposable
{
    /// <summary>The longest reply, which is the listing of a shelf: about six million records of offloaded ledgers.</summary>
    private const int ListingBytes = 64 * 1024 * 1024;

    private readonly SessionKeeper _sessions;
    private readonly RecordStore _store;
    private readonly RecordWriter _writer;
    private readonly ZooKeeperLeases _leases;
    private readonly RevocableLeases _revocable;
    private volatile byte[] _process = Encoding.UTF8.GetBytes(RunningProcess.Here.Label);

    private ZooKeeperCoordinator(SessionKeeper sessions, string root)
    {
        _sessions = sessions;
        _store = new RecordStore(new RecordPaths($"{(root == "/" ? "" : root)}/records"));
        _writer = new RecordWriter(sessions, _store);
        _leases = new ZooKeeperLeases(sessions, root);
        _revocable = new RevocableLeases(_leases);
    }

    TimeSpan? IProcessList.LeaseTime => SessionTimeout;

    private TimeSpan SessionTimeout { get; init; }

    /// <summary>Connects to ZooKeeper in a new session, and returns a store for a book's metadata and leases (ownership locks).</summary>
    /// <param name="options">How to reach ZooKeeper. The session timeout bounds how long a lease outlives its holder.</param>
    /// <param name="root">The path of the root node, which is created if missing.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException">
    /// <see cref="ErrorCode.InvalidArgument"/> for a bad option, root or credential; <see cref="ErrorCode.Unavailable"/> when no session
    /// could be opened.
    /// </exception>
    public static async Task<ZooKeeperCoordinator> OpenAsync(
        ZooKeeperOptions options, string root = "/daybook", CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        var sessions = new SessionKeeper(WithLongListings(options));
        try
        {
            PathRules.Check(root);
            var client = await sessions.GetAsync(cancellationToken).ConfigureAwait(false);
            await client.EnsureAsync(root, CreateMode.Persistent, cancellationToken).ConfigureAwait(false);
            return new ZooKeeperCoordinator(sessions, root) { SessionTimeout = options.SessionTimeout };
        }
        catch (Exception e)
        {
            await sessions.DisposeAsync().ConfigureAwait(false);
            if (e is ZooKeeperException refused)
                throw CoordinatorErrors.Of(refused, "a coordinator");
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask<CoordinationRecord?> ReadAsync(string key, CancellationToken cancellationToken = default)
    {
        CoordinationKey.Check(key);
        var found = await OnSessionAsync(
            $"record '{key}'", client => _store.ReadAsync(client, key, cancellationToken), cancellationToken).ConfigureAwait(false);
        return found is { Record: { } record, Version: { } version } ? new CoordinationRecord(key, record.Value, version) : null;
    }

    /// <inheritdoc/>
    public async ValueTask<CoordinationRecord> CreateAsync(string key, ReadOnlyMemory<byte> value,
        CancellationToken cancellationToken = default)
    {
        var record = Checked(key, value);
        var version = await _writer.RunAsync(new RecordWrite.Create(key, record), cancellationToken).ConfigureAwait(false);
        return new CoordinationRecord(key, record.Value, version);
    }

    /// <inheritdoc/>
    public async ValueTask<CoordinationRecord> UpdateAsync(
        string key, ReadOnlyMemory<byte> value, long expectedVersion, CancellationToken cancellationToken = default)
    {
        var record = Checked(key, value);
        var version = await _writer.RunAsync(new RecordWrite.Update(key, record, expectedVersion), cancellationToken).ConfigureAwait(false);
        return new CoordinationRecord(key, record.Value, version);
    }

    /// <inheritdoc/>
    public async ValueTask DeleteAsync(string key, long expectedVersion, CancellationToken cancellationToken = default)
    {
        CoordinationKey.Check(key);
        await _writer.RunAsync(new RecordWrite.Delete(key, expectedVersion), cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<string>> ListAsync(string prefix, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        if (prefix.Length > 0)
            CoordinationKey.Check(prefix);
        var names = await OnSessionAsync(
            $"the records below '{prefix}'", client => _store.ListAsync(client, prefix, cancellationToken),
            cancellationToken).ConfigureAwait(false);
        return [.. names.Select(name => prefix.Length == 0 ? name : $"{prefix}/{name}").Order(StringComparer.Ordinal)];
    }

    /// <inheritdoc/>
    public ValueTask<ILease> AcquireAsync(string name, CancellationToken cancellationToken = default) =>
        AcquireAsync(name, isRevocable: false, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<ILease> AcquireRevocableAsync(string name, CancellationToken cancellationToken = default) =>
        AcquireAsync(name, isRevocable: true, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<bool> RevokeAsync(IReadOnlyList<string> names, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(names);
        foreach (var name in names)
            CoordinationKey.Check(name);
        var results = await Task.WhenAll(names.Select(name =>
            OnSessionAsync($"lease '{name}'", client => _revocable.RevokeAsync(client, name, cancellationToken), cancellationToken)))
            .ConfigureAwait(false);
        return !results.Contains(false);
    }

    /// <inheritdoc/>
    public async ValueTask<string?> HolderOfAsync(string name, CancellationToken cancellationToken = default) =>
        (await ((IProcessList)this).FindHolderAsync(name, cancellationToken).ConfigureAwait(false))?.Name;

    void IProcessList.Advertise(string address) =>
        _process = Encoding.UTF8.GetBytes((RunningProcess.Here with { Address = address }).Label);

    async ValueTask<RunningProcess?> IProcessList.FindHolderAsync(string name, CancellationToken cancellationToken)
    {
        CoordinationKey.Check(name);
        var payload = await OnSessionAsync(
            $"lease '{name}'", client => _leases.HolderAsync(client, name, cancellationToken), cancellationToken).ConfigureAwait(false);
        return payload is { Length: > 0 } ? ProcessOf(payload) : null;
    }

    async ValueTask<IReadOnlyList<RunningProcess>> IProcessList.ListProcessesAsync(CancellationToken cancellationToken) =>
        (await OnSessionAsync("the leases", client => _leases.AllPayloadsAsync(client, cancellationToken), cancellationToken)
            .ConfigureAwait(false)).ConvertAll(ProcessOf);

    async ValueTask<IReadOnlyList<string>> IRecordList.ListAllAsync(CancellationToken cancellationToken)
    {
        var keys = new List<string>();
        var prefixes = await OnSessionAsync("the records", client => _store.PrefixesAsync(client, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
        foreach (var prefix in prefixes)
            keys.AddRange(await ListAsync(prefix, cancellationToken).ConfigureAwait(false));
        return keys;
    }

    /// <summary>Closes the ZooKeeper session, which releases all leases (locks) that this coordinator holds.</summary>
    public ValueTask DisposeAsync() => _sessions.DisposeAsync();

    /// <summary>A server limits requests, not replies. No request here is much longer than a record, so a limit above that can be raised
    /// without effect on what is sent.</summary>
    private static ZooKeeperOptions WithLongListings(ZooKeeperOptions options) =>
        options.MaxFrameBytes is > 2 * CoordinationKey.MaxValueBytes and < ListingBytes ? options with { MaxFrameBytes = ListingBytes }
            : options;

    private static RunningProcess ProcessOf(byte[] payload) => RunningProcess.Parse(Encoding.UTF8.GetString(payload));

    private async ValueTask<ILease> AcquireAsync(string name, bool isRevocable, CancellationToken cancellationToken)
    {
        CoordinationKey.Check(name);
        try
        {
            return isRevocable
                ? await _revocable.AcquireAsync(name, _process, cancellationToken).ConfigureAwait(false)
                : await _leases.AcquireAsync(name, _process, cancellationToken: cancellationToken).ConfigureAwait(false);
        }
        catch (ZooKeeperException e)
        {
            throw CoordinatorErrors.Of(e, $"lease '{name}'");
        }
        catch (ObjectDisposedException e)
        {
            throw CoordinatorErrors.Closed(e);
        }
    }

    private StoredRecord Checked(string key, ReadOnlyMemory<byte> value)
    {
        CoordinationKey.Check(key);
        CoordinationKey.CheckValue(key, value);
        return new StoredRecord(_sessions.Options.Scheduler.NewId(), value.ToArray());
    }

    private async Task<T> OnSessionAsync<T>(string what, Func<ZooKeeperClient, Task<T>> work, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await work(await _sessions.GetAsync(cancellationToken).ConfigureAwait(false)).ConfigureAwait(false);
            }
            catch (ZooKeeperException e) when (e.Error == ZooKeeperError.SessionExpired)
            {
                // Asked again on the next session.
            }
            catch (ZooKeeperException e)
            {
                throw CoordinatorErrors.Of(e, what);
            }
            catch (ObjectDisposedException e)
            {
                throw CoordinatorErrors.Closed(e);
            }
        }
    }
}
