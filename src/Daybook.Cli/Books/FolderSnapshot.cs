using System.Globalization;
using Daybook.Files;

namespace Daybook.Cli.Books;

/// <summary>
/// Reads a book whose folder is in use, without locking or changing it. The snapshot is the folder that the owner would have left if it had
/// been killed at one moment: a prefix of the log, and coordination records that did not change while the end of that prefix was found
/// (docs/internals/ledger-format.md). Only the last segment is copied; sealed ones are linked.
/// </summary>
internal static class FolderSnapshot
{
    private const int MaxOpenAttempts = 10;
    private const int MaxReadAttempts = 1000;
    private const string Records = "coordination/records";
    private const string Segments = "ledgers/segments";

    /// <summary>On Windows, the owner cannot replace its coordination records while another process reads them. A network file system may
    /// show each file as it was at a different time.</summary>
    public static bool IsSupported(string folder) =>
        !OperatingSystem.IsWindows() && new DriveInfo(folder).DriveType is DriveType.Fixed or DriveType.Ram;

    /// <summary>Takes a snapshot and opens it. It keeps its files open, so the owner may delete or rewrite segments afterwards.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: no attempt gave a consistent snapshot.</exception>
    public static async Task<AttachedBook> OpenAsync(string folder, TimeProvider time, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            var scratch = Directory.CreateTempSubdirectory("daybook-snapshot-");
            try
            {
                var taken = Take(folder, scratch.FullName, time, cancellationToken);
                var book = await AttachedBook.OpenAsync(new BookAddress.InFolder(scratch.FullName), cancellationToken)
                    .ConfigureAwait(false);
                return book with { SnapshotTime = taken };
            }
            catch (Exception e) when (e is IOException or DaybookException { Code: ErrorCode.Corrupted or ErrorCode.StoreFailed })
            {
                // Opening checks that every ledger is complete, and fails if the owner has just removed or compacted a segment.
                if (attempt == MaxOpenAttempts)
                    throw Failed(folder, e.Message.Replace(scratch.FullName, folder, StringComparison.Ordinal).TrimEnd('.'), e);
            }
            finally
            {
                scratch.DeleteWithRetry();
            }
        }
    }

    /// <returns>A time such that the snapshot has everything that was acknowledged before it.</returns>
    private static DateTimeOffset Take(string folder, string scratch, TimeProvider time, CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < MaxReadAttempts; attempt++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var records = Read(folder, Records);
            var taken = time.GetUtcNow();
            string[] segments = [.. Directory.GetFiles(Path.Combine(folder, Segments), "*.log").Distinct().Order(StringComparer.Ordinal)];
            using var tail = Enumerable.Reverse(segments).Select(LogTail.TryOpen).FirstOrDefault(found => found is not null)
                ?? throw new IOException($"Folder '{Path.Combine(folder, Segments)}' has no segments.");
            if (!records.AsSpan().SequenceEqual(Read(folder, Records)))
                continue;
            WriteLog(Directory.CreateDirectory(Path.Combine(scratch, Segments)).FullName, segments, tail);
            Directory.CreateDirectory(Path.Combine(scratch, "coordination"));
            File.WriteAllBytes(Path.Combine(scratch, Records), records);
            foreach (var format in (string[])["ledgers/FORMAT", "coordination/FORMAT"])
                File.WriteAllBytes(Path.Combine(scratch, format), Read(folder, format));
            return taken;
        }
        throw Failed(folder, "its coordination records change too often", null);
    }

    private static void WriteLog(string target, string[] segments, LogTail tail)
    {
        foreach (var segment in segments.TakeWhile(path => path != tail.Path))
            File.CreateSymbolicLink(Path.Combine(target, Path.GetFileName(segment)), segment);
        tail.CopyTo(Path.Combine(target, Path.GetFileName(tail.Path)));

        // The tail may have just been sealed, and a sealed segment must have a successor.
        var next = long.Parse(Path.GetFileNameWithoutExtension(tail.Path), CultureInfo.InvariantCulture) + 1;
        File.WriteAllBytes(Path.Combine(target, string.Create(CultureInfo.InvariantCulture, $"{next:D10}.log")), []);
    }

    private static byte[] Read(string folder, string file) => SmallFiles.ReadAll(PhysicalFileSystem.ReadOnly, Path.Combine(folder, file));

    private static DaybookException Failed(string folder, string reason, Exception? cause) => new(ErrorCode.Unavailable,
        $"Could not take a snapshot of the running book in '{folder}': {reason}. Try again, or call Admin.BackUpAsync in the application.",
        cause);
}
