using Daybook.Embedded.Store.Format;
using Daybook.Files;

namespace Daybook.Embedded.Store;

/// <summary>A segment file, open for reading as long as somebody uses it.</summary>
internal sealed class Segment(SegmentIdentity identity, string path, IFile file, IFileSystem files)
{
    private readonly object _gate = new();
    private volatile IFile? _file = file;
    private int _users = 1;
    private bool _isSuspended;

    public SegmentIdentity Identity => identity;

    public long Number => identity.Number;

    public string Path => path;

    /// <summary>Opens the file again if it was closed by <see cref="WhileClosed"/>.</summary>
    public IFile File => _file ?? Reopen();

    /// <summary>What its records take, dead or alive, without the footer; known once the segment is sealed.</summary>
    public long TotalBytes { get; set; }

    /// <summary>What entries of ledgers that exist take. Guarded by the lock of <see cref="SegmentTable"/>.</summary>
    public long LiveBytes { get; set; }

    /// <summary>Keeps the file open until <see cref="Release"/>; false once it has been replaced or removed.</summary>
    public bool TryAcquire()
    {
        lock (_gate)
        {
            while (_isSuspended)
                Monitor.Wait(_gate);
            if (_users <= 0)
                return false;
            _users++;
            return true;
        }
    }

    /// <summary>Ends one use; the first one is that of the store.</summary>
    public void Release()
    {
        lock (_gate)
        {
            if (--_users == 0)
                _file?.Dispose();
            if (_isSuspended)
                Monitor.PulseAll(_gate);
        }
    }

    /// <summary>Closes the file of a sealed segment for a change, because Windows cannot replace an open file. Reads in progress finish
    /// first, and new ones wait for the change. For one caller at a time.</summary>
    public void WhileClosed(Action change)
    {
        try
        {
            Suspend();
            change();
        }
        finally
        {
            lock (_gate)
            {
                _isSuspended = false;
                Monitor.PulseAll(_gate);
            }
        }
    }

    private void Suspend()
    {
        lock (_gate)
        {
            _isSuspended = true;
            while (_users > 1)
                Monitor.Wait(_gate);
            _file?.Dispose();
            _file = null;
        }
    }

    private IFile Reopen()
    {
        lock (_gate)
            return _file ??= files.OpenReadWithRetry(path);
    }
}
