using Daybook.Files;

namespace Daybook.Testing.Faults;

/// <summary>
/// An in-memory file system for crash tests. As on a real disk, a simulated power failure can lose writes that were not flushed.
/// </summary>
/// <remarks>
/// A <see cref="Crash"/> keeps a random subset of the unsynced 512-byte sectors, some torn, and a prefix of the unsynced directory changes.
/// Plan failures and crashes with <see cref="Faults"/>. The same seed and calls give the same bytes. <see cref="FileFaults.WindowsRules"/>
/// adds the restrictions of Windows.
/// </remarks>
/// <param name="seed">The seed that determines which data survives a crash.</param>
public sealed class SimulatedFileSystem(int seed = 0) : IFileSystem
{
    private readonly Dictionary<string, IFolderLock> _locks = [];
    private readonly SimulatedNames _names = new();
    private int _life;
    private bool _stopped;

    /// <summary>The settings that make this file system's operations fail or crash during a test.</summary>
    public FileFaults Faults { get; } = new();

    internal Lock Gate { get; } = new();

    internal Random Random => field ??= new(seed);

    internal SimulatedWindows Windows => field ??= new(Faults, _names, seed);

    /// <summary>Simulates a power failure and restart. Unsynced data may be lost, open files are closed, and locks are released.</summary>
    public void Crash()
    {
        lock (Gate)
        {
            _names.Crash(Random);
            Restart();
        }
    }

    /// <summary>
    /// Simulates killing the process. Open files are closed and locks are released, but all written data is kept, synced or not.
    /// </summary>
    public void Kill()
    {
        lock (Gate)
            Restart();
    }

    /// <summary>
    /// Returns a wrapper of this file system to give to one simulated process. The wrapper stops working after <see cref="Crash"/> or
    /// <see cref="Kill"/>, so that the dead process's threads cannot touch the files.
    /// </summary>
    public IFileSystem ForOneProcess()
    {
        lock (Gate)
            return new SimulatedLife(this, _life);
    }

    /// <summary>Corrupts a file by flipping one bit at the given byte offset.</summary>
    public void FlipBit(string path, long offset, int bit = 0)
    {
        lock (Gate)
            _names.Find(Normalize(path)).FlipBit(offset, bit);
    }

    /// <inheritdoc/>
    public IFile Open(string path, bool create) => Access(FileOperation.Open, path, name =>
    {
        if (create)
            Windows.CheckName(name);
        return NewHandle(create ? _names.Create(name) : _names.Find(name), writable: true);
    });

    /// <inheritdoc/>
    public IFile OpenRead(string path) => Access(FileOperation.Read, path, name => NewHandle(_names.Find(name), writable: false));

    /// <inheritdoc/>
    public IFolderLock Lock(string path) => Run(FileOperation.Prepare, () => Faults.IgnoreLocks || !_locks.ContainsKey(path)
        ? _locks[path] = new Held(this, path, _life)
        : throw new DaybookException(ErrorCode.AlreadyInUse, $"Folder '{Path.GetDirectoryName(path)}' is in use, '{path}' is held."));

    /// <inheritdoc/>
    public void CreateDirectory(string path) => Run(FileOperation.Prepare, () =>
    {
        Windows.CheckName(Normalize(path));
        return true;
    });

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string path) => Run(FileOperation.Read, () => _names.List(Normalize(path)));

    /// <inheritdoc/>
    public bool Exists(string path) => Run(FileOperation.Read, () => _names.Contains(Normalize(path)));

    /// <inheritdoc/>
    public void Delete(string path) => Access(FileOperation.Delete, path, name =>
    {
        Windows.CheckClosed(FileOperation.Delete, name);
        return _names.Delete(name);
    });

    /// <inheritdoc/>
    public void Rename(string from, string to) => Access(FileOperation.Rename, from, source =>
    {
        var target = Normalize(to);
        Windows.CheckName(target, source);
        Windows.CheckClosed(FileOperation.Rename, target);
        return _names.Rename(source, target);
    });

    /// <inheritdoc/>
    public void SyncDirectory(string path) => Run(FileOperation.SyncDirectory, () => Faults.LyingSync || _names.Sync(Normalize(path)));

    /// <summary>Checks that the machine runs, and throws the failure that is planned, before anything is done.</summary>
    internal void Begin(FileOperation operation, int life) => End(Plan(operation, life));

    /// <summary>The failure that is planned for an operation which must still do a part of its work.</summary>
    internal Exception? Plan(FileOperation operation, int life)
    {
        if (_stopped || life != _life)
            throw new SimulatedCrashException();
        var failure = Faults.Next(operation);
        _stopped = failure is SimulatedCrashException;
        return failure;
    }

    /// <exception cref="SimulatedCrashException">That life is over.</exception>
    internal T During<T>(int life, Func<T> action)
    {
        lock (Gate)
            return life == _life ? action() : throw new SimulatedCrashException();
    }

    internal static void End(Exception? failure)
    {
        if (failure is not null)
            throw failure;
    }

    internal void CheckSpace(SimulatedContent growing, long length)
    {
        if (length > growing.Length && _names.TotalLength + length - growing.Length > Faults.SpaceBytes)
            throw new IOException("No space left on the simulated device.");
    }

    private void Restart()
    {
        _life++;
        _stopped = false;
        _locks.Clear();
        Windows.CloseAll();
    }

    /// <summary>Windows accepts both separators.</summary>
    private static string Normalize(string path)
    {
        ArgumentNullException.ThrowIfNull(path);
        return path.Replace(Path.AltDirectorySeparatorChar, Path.DirectorySeparatorChar);
    }

    private SimulatedFile NewHandle(SimulatedContent content, bool writable)
    {
        var file = new SimulatedFile(this, content, _life, writable);
        Windows.Opened(file, content);
        return file;
    }

    /// <summary>Runs an operation that can meet a sharing violation. Such an attempt does not count towards planned faults.</summary>
    private T Access<T>(FileOperation operation, string path, Func<string, T> action)
    {
        path = Normalize(path);
        lock (Gate)
        {
            Windows.InjectViolation(operation, path);
            Begin(operation, _life);
            return action(path);
        }
    }

    private T Run<T>(FileOperation operation, Func<T> action)
    {
        lock (Gate)
        {
            Begin(operation, _life);
            return action();
        }
    }

    private sealed class Held(SimulatedFileSystem files, string path, int life) : IFolderLock
    {
        public bool IsHeld
        {
            get
            {
                lock (files.Gate)
                    return life == files._life && files._locks.GetValueOrDefault(path) == this;
            }
        }

        public void Dispose()
        {
            lock (files.Gate)
                if (files._locks.GetValueOrDefault(path) == this)
                    files._locks.Remove(path);
        }
    }
}
