using System.Diagnostics;

namespace Daybook.Files;

/// <summary>Measures a device: one write of 4 KiB and its flush, over and over.</summary>
internal static class SyncProbe
{
    private const int BlockBytes = 4096;

    /// <summary>The median time until a write is durable.</summary>
    /// <param name="path">A file to be made for it, and deleted afterwards.</param>
    /// <param name="rounds">How many writes.</param>
    public static TimeSpan Median(string path, int rounds)
    {
        var (files, times) = (new PhysicalFileSystem(), new long[rounds]);
        try
        {
            using var file = files.OpenWithRetry(path, create: true);
            file.Allocate((long)BlockBytes * rounds);
            file.Sync();
            ReadOnlyMemory<byte>[] block = [new byte[BlockBytes]];
            for (var i = 0; i < rounds; i++)
            {
                var began = Stopwatch.GetTimestamp();
                file.Write((long)BlockBytes * i, block);
                file.Sync();
                times[i] = Stopwatch.GetTimestamp() - began;
            }
        }
        finally
        {
            files.DeleteWithRetry(path);
        }
        Array.Sort(times);
        return Stopwatch.GetElapsedTime(0, times[rounds / 2]);
    }
}
