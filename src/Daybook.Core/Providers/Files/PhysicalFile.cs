using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Daybook.Files;

/// <summary>A file of the operating system.</summary>
internal sealed class PhysicalFile(SafeFileHandle handle, string path) : IFile
{
    internal const int NotSupported = 95; // EOPNOTSUPP on Linux

    /// <summary>Reserves space on Linux, and returns an error number. In 32-bit processes the size of off_t depends on the C
    /// library.</summary>
    internal Func<SafeFileHandle, long, int> Reserve { get; init; } =
        static (file, length) => Environment.Is64BitProcess ? NativeMethods.Allocate(file, 0, length) : NotSupported;

    public long Length => RandomAccess.GetLength(handle);

    public int Read(long offset, Span<byte> destination)
    {
        var total = 0;
        while (total < destination.Length)
        {
            var read = RandomAccess.Read(handle, destination[total..], offset + total);
            if (read == 0)
                break;
            total += read;
        }
        return total;
    }

    public void Write(long offset, IReadOnlyList<ReadOnlyMemory<byte>> buffers) => RandomAccess.Write(handle, buffers, offset);

    public void Allocate(long length)
    {
        if (Length >= length)
            return;
        if (!OperatingSystem.IsLinux())
        {
            SetLength(length);
            return;
        }
        int error;
        do
            error = Reserve(handle, length);
        while (error == NativeMethods.Interrupted);
        if (error == NotSupported)
            FillWithZeros(length);
        else if (error != 0)
            throw new IOException($"Could not reserve {length} bytes for '{path}': {Marshal.GetPInvokeErrorMessage(error)}.", error);
    }

    public void SetLength(long length) => FileRetry.Run(() => RandomAccess.SetLength(handle, length));

    public void Sync()
    {
        if (OperatingSystem.IsWindows())
        {
            RandomAccess.FlushToDisk(handle);
            return;
        }
        if ((OperatingSystem.IsLinux() ? NativeMethods.DataSync(handle) : NativeMethods.Sync(handle)) == 0)
            return;
        var error = Marshal.GetLastPInvokeError();
        throw new IOException($"Could not flush '{path}': {Marshal.GetPInvokeErrorMessage(error)}.", error);
    }

    public void Dispose() => handle.Dispose();

    /// <summary>Where a file system cannot reserve space, glibc writes to each block instead. musl leaves that to its caller.</summary>
    private void FillWithZeros(long length)
    {
        var zeros = new byte[64 * 1024];
        for (var offset = Length; offset < length; offset += zeros.Length)
            RandomAccess.Write(handle, zeros.AsSpan(0, (int)Math.Min(zeros.Length, length - offset)), offset);
    }
}
