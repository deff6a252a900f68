using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Daybook.Files;

/// <summary>
/// Keeps writers out of a folder while it is read. It locks the same things as <see cref="PhysicalFolderLock"/>, the folder and its file
/// LOCK, but shares them with other readers, and neither creates nor writes that file.
/// </summary>
internal sealed class SharedFolderLock : IFolderLock
{
    private readonly List<SafeFileHandle> _held = [];

    private SharedFolderLock()
    {
    }

    public bool IsHeld { get; private set; } = true;

    /// <param name="path">The file LOCK in the folder; it may be missing.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.AlreadyInUse"/>: a writer has the folder.</exception>
    public static SharedFolderLock Take(string path) => TryTake(path) ?? throw PhysicalFolderLock.InUse(path);

    /// <summary>Null when a writer has the folder.</summary>
    public static SharedFolderLock? TryTake(string path)
    {
        var taken = new SharedFolderLock();
        if (OperatingSystem.IsWindows() ? taken.TryOpen(path) : taken.TryLock(Path.GetDirectoryName(path)!) && taken.TryLock(path))
            return taken;
        taken.Dispose();
        return null;
    }

    public void Dispose()
    {
        IsHeld = false;
        foreach (var handle in _held)
        {
            if (!OperatingSystem.IsWindows())
                NativeMethods.Unlock(handle);
            handle.Dispose();
        }
        _held.Clear();
    }

    private bool TryLock(string path)
    {
        var descriptor = NativeMethods.OpenReadOnly(path);
        if (descriptor < 0)
            return true;
        _held.Add(new SafeFileHandle(descriptor, ownsHandle: true));
        return NativeMethods.LockShared(descriptor) == 0 || !PhysicalFolderLock.IsHeldByAnother(Marshal.GetLastPInvokeError());
    }

    private bool TryOpen(string path)
    {
        try
        {
            if (File.Exists(path))
                _held.Add(File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.Read));
            return true;
        }
        catch (IOException held) when (FileRetry.IsSharingViolation(held))
        {
            return false;
        }
    }
}
