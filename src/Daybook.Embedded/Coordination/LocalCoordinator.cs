using System.Collections.Concurrent;
using Daybook.Coordination;
using Daybook.Embedded.Files;
using Daybook.Files;
using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Embedded.Coordination;

/// <summary>
/// Stores a book's metadata and leases (ownership locks) in a local folder, for one process at a time. Every write is durable when it
/// returns, and atomic even if the process is killed.
/// </summary>
/// <remarks>
/// All records are in one file. A failed write leaves its content unknown, so the coordinator rereads and rewrites it before the next
/// operation.
/// </remarks>
public sealed class LocalCoordinator
    : ICoordinator, IProcessList, IRecordList, ILocatedCoordinator, IPlacedCoordinator, IPurgingStore, IAsyncDisposable
{
    private readonly CoordinationStore _store;
    private readonly Scheduler _scheduler;
    private readonly string _location;
    private readonly string _path;
    private readonly ConcurrentDictionary<string, AsyncLock> _turns = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<LocalLease, byte> _held = new();

    private LocalCoordinator(DataFolder folder, Scheduler scheduler)
    {
        (_store, _scheduler) = (new CoordinationStore(folder, scheduler), scheduler);
        _location = folder.Files is Daybook.Files.PhysicalFileSystem ? FolderIdentity.Of(folder) : "";
        _path = folder.Path;
    }

    /// <summary>Opens the metadata store in a folder, which is created if missing.</summary>
    /// <param name="folder">A folder that only this coordinator uses.</param>
    /// <param name="files">The file system, or null for the local one.</param>
    /// <param name="scheduler">The scheduler for its work, or null for the thread pool.</param>
    /// <param name="cancellationToken">Observed only before the start.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.AlreadyInUse"/>, <see cref="ErrorCode.NewerFormat"/>,
    /// <see cref="ErrorCode.Corrupted"/>, or <see cref="ErrorCode.InvalidArgument"/> for a folder that cannot be written.</exception>
    public static Task<LocalCoordinator> OpenAsync(
        string folder, IFileSystem? files = null, Scheduler? scheduler = null, CancellationToken cancellationToken = default)
    {
        files ??= new Daybook.Files.PhysicalFileSystem();
        var path = DataFolder.Absolute(files, folder);
        scheduler ??= Scheduler.ThreadPool;
        return scheduler.RunAsync(() => Open(path, files, scheduler), cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask<CoordinationRecord?> ReadAsync(string key, CancellationToken cancellationToken = default)
    {
        CoordinationKey.Check(key);
        cancellationToken.ThrowIfCancellationRequested();
        return (await _store.StateAsync()).Records.GetValueOrDefault(key);
    }

    /// <inheritdoc/>
    public ValueTask<CoordinationRecord> CreateAsync(string key, ReadOnlyMemory<byte> value,
        CancellationToken cancellationToken = default) =>
        WriteAsync(key, value, expectedVersion: null, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<CoordinationRecord> UpdateAsync(
        string key, ReadOnlyMemory<byte> value, long expectedVersion, CancellationToken cancellationToken = default) =>
        WriteAsync(key, value, expectedVersion, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask DeleteAsync(string key, long expectedVersion, CancellationToken cancellationToken = default)
    {
        CoordinationKey.Check(key);
        cancellationToken.ThrowIfCancellationRequested();
        await _store.ApplyAsync(state => state.Delete(key, expectedVersion), key: key);
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<string>> ListAsync(string prefix, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return [.. (await _store.StateAsync()).Records.Keys.Where(key => CoordinationKey.IsChild(prefix, key))];
    }

    /// <inheritdoc/>
    public async ValueTask<ILease> AcquireAsync(string name, CancellationToken cancellationToken = default)
    {
        CoordinationKey.Check(name);
        var turn = _turns.GetOrAdd(name, _ => new AsyncLock(_scheduler));
        var held = await turn.EnterAsync(cancellationToken);
        try
        {
            var raised = await _store.ApplyAsync(state => state.RaiseEpoch(name), lease: name);
            var lease = new LocalLease(name, new Epoch(raised.Epochs[name]), _ => held.Dispose());
            _held[lease] = 0;
            lease.Lost.UnsafeRegister(_ => _held.TryRemove(lease, out byte _), null);
            return lease;
        }
        catch
        {
            held.Dispose();
            throw;
        }
    }

    /// <summary>Only this process can use it.</summary>
    ValueTask<IReadOnlyList<RunningProcess>> IProcessList.ListProcessesAsync(CancellationToken cancellationToken) =>
        new([RunningProcess.Here]);

    async ValueTask<IReadOnlyList<string>> IRecordList.ListAllAsync(CancellationToken cancellationToken) =>
        [.. (await _store.StateAsync()).Records.Keys];

    ValueTask<string> ILocatedCoordinator.LocateAsync(CancellationToken cancellationToken) => new(_location);

    ValueTask<StoragePlace?> IPlacedCoordinator.FindPlaceAsync(CancellationToken cancellationToken) =>
        new(_location.Length == 0 ? null : FolderIdentity.PlaceOf(_path, _location));

    ValueTask IPurgingStore.PurgeAsync(CancellationToken cancellationToken) => _store.PurgeAsync(cancellationToken);

    /// <summary>Ends all leases, waits for the current write, and unlocks the folder.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var lease in _held.Keys)
            lease.Lose();
        await _store.DisposeAsync();
    }

    private static LocalCoordinator Open(string folder, IFileSystem files, Scheduler scheduler) =>
        DataFolder.Open(files, folder, "coordination", CoordinationFile.AppendedVersion)
            .Load("coordinator", opened => new LocalCoordinator(opened, scheduler));

    private async ValueTask<CoordinationRecord> WriteAsync(
        string key, ReadOnlyMemory<byte> value, long? expectedVersion, CancellationToken cancellationToken)
    {
        CoordinationKey.Check(key);
        CoordinationKey.CheckValue(key, value);
        cancellationToken.ThrowIfCancellationRequested();
        var bytes = value.ToArray();
        var written = await _store.ApplyAsync(state => state.Write(key, bytes, expectedVersion), key: key);
        return written.Records[key];
    }
}
