using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Daybook.Files;

/// <summary>What .NET does not offer of the POSIX file calls. Each returns 0 or the sign of an error number, as in its manual
/// page.</summary>
internal static partial class NativeMethods
{
    internal const int Interrupted = 4; // EINTR

    private const int FullSync = 51; // F_FULLFSYNC
    private const int ReadOnly = 0; // O_RDONLY
    private const int ReadWrite = 2; // O_RDWR
    private const int SharedWithoutWaiting = 1 | 4; // LOCK_SH | LOCK_NB
    private const int ExclusiveWithoutWaiting = 2 | 4; // LOCK_EX | LOCK_NB
    private const int Release = 8; // LOCK_UN

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    internal static partial int DataSync(SafeFileHandle file);

    /// <summary>Returns the error number itself.</summary>
    [LibraryImport("libc", EntryPoint = "posix_fallocate")]
    internal static partial int Allocate(SafeFileHandle file, long offset, long length);

    /// <summary>Flushes a file or folder. On macOS, only F_FULLFSYNC also flushes the drive's cache; shares may not support it.</summary>
    internal static int Sync(SafeFileHandle file)
    {
        if (!OperatingSystem.IsMacOS())
            return FileSync(file);
        int result;
        do
            result = Control(file, FullSync);
        while (result != 0 && Marshal.GetLastPInvokeError() == Interrupted);
        var isUnsupported = result != 0 && Marshal.GetLastPInvokeError() is 22 or 25 or 45 or 102; // EINVAL, ENOTTY, ENOTSUP, EOPNOTSUPP
        return isUnsupported ? FileSync(file) : result;
    }

    [LibraryImport("libc", EntryPoint = "close", SetLastError = true)]
    internal static partial int Close(int descriptor);

    /// <summary>Children of this process do not inherit what is opened: a lock would live on in them.</summary>
    private static int CloseOnExecute => OperatingSystem.IsLinux() ? 0x80000 : OperatingSystem.IsMacOS() ? 0x1000000 : 0; // O_CLOEXEC

    /// <summary>Opens a file or folder that exists, without the locks that .NET takes of its own accord.</summary>
    internal static int OpenReadOnly(string path) => Open(path, ReadOnly | CloseOnExecute);

    /// <summary>Opens a file that exists, without the locks that .NET takes of its own accord.</summary>
    internal static int OpenUnlocked(string path) => Open(path, ReadWrite | CloseOnExecute);

    /// <summary>Takes the lock of an open file or folder; it goes with the descriptor, or with the process.</summary>
    internal static int LockExclusively(int descriptor) => Lock(descriptor, ExclusiveWithoutWaiting);

    internal static int LockExclusively(SafeFileHandle file) => Lock(file, ExclusiveWithoutWaiting);

    internal static int LockShared(int descriptor) => Lock(descriptor, SharedWithoutWaiting);

    /// <summary>Lets go of the lock of an open file or folder, also for a process that was started a moment ago and still has a copy of the
    /// descriptor.</summary>
    internal static void Unlock(int descriptor) => _ = Lock(descriptor, Release);

    internal static void Unlock(SafeFileHandle file) => _ = Lock(file, Release);

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static partial int Lock(int descriptor, int operation);

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static partial int Lock(SafeFileHandle file, int operation);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int FileSync(SafeFileHandle file);

    // fcntl and open are variadic. Pass only their fixed arguments: macOS on Arm64 expects any others on the stack.
    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(SafeFileHandle file, int command);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);
}
