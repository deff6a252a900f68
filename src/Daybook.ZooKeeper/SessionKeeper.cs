using Daybook.Scheduling;
using Daybook.ZooKeeper.Sessions;

namespace Daybook.ZooKeeper;

/// <summary>Provides a live ZooKeeper session, and opens a new one after the previous one ends.</summary>
/// <remarks>
/// Ephemeral nodes and watches belong to the <see cref="ZooKeeperClient"/> that created them, so callers must recreate them with each new
/// client.
/// </remarks>
/// <param name="options">The options for every session.</param>
public sealed class SessionKeeper(ZooKeeperOptions options) : IAsyncDisposable
{
    private readonly AsyncLock _opening = new(options?.Scheduler ?? throw new ArgumentNullException(nameof(options)));
    private ZooKeeperClient? _client;
    private SessionLog? _log;
    private volatile bool _disposed;

    /// <summary>The connection options used for each ZooKeeper session that this object opens.</summary>
    public ZooKeeperOptions Options => options;

    /// <summary>
    /// Returns the client of the current session, opening a session if there is none. The client may be temporarily disconnected.
    /// </summary>
    /// <exception cref="ZooKeeperException">No session could be opened
    /// (<see cref="ZooKeeperClient.ConnectAsync(ZooKeeperOptions, CancellationToken)"/>); the next call tries again.</exception>
    public async ValueTask<ZooKeeperClient> GetAsync(CancellationToken cancellationToken = default)
    {
        if (Volatile.Read(ref _client) is { Ended.IsCancellationRequested: false } living)
            return living;
        using var turn = await _opening.EnterAsync(cancellationToken).ConfigureAwait(false);
        ObjectDisposedException.ThrowIf(_disposed, this);
        if (_client is { Ended.IsCancellationRequested: false } other)
            return other;
        if (_client is { } ended)
            await ended.DisposeAsync().ConfigureAwait(false);
        options.Validate();
        var opened = await ZooKeeperClient.ConnectAsync(options, _log ??= new SessionLog(options), cancellationToken).ConfigureAwait(false);
        Volatile.Write(ref _client, opened);
        return opened;
    }

    /// <summary>Closes the current ZooKeeper session, if there is one. No new session is opened afterwards.</summary>
    public async ValueTask DisposeAsync()
    {
        using var turn = await _opening.EnterAsync().ConfigureAwait(false);
        _disposed = true;
        if (_client is { } client)
            await client.DisposeAsync().ConfigureAwait(false);
    }
}
