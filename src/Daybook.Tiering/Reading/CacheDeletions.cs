using System.Collections.Concurrent;
using Daybook.Diagnostics;
using Daybook.Files;
using Microsoft.Extensions.Logging;

namespace Daybook.Tiering.Reading;

/// <summary>Deletes the files of the disk tier, and remembers those that could not be deleted: they may hold redacted values.</summary>
internal sealed partial class CacheDeletions(IFileSystem files, TimeProvider time, ILogger logger)
{
    private readonly ConcurrentDictionary<string, Exception> _failed = new(StringComparer.Ordinal);
    private readonly ConditionLog _log = new(time);

    public bool HasFailures => !_failed.IsEmpty;

    public void TryDelete(string path)
    {
        try
        {
            files.DeleteWithRetry(path); // without Exists, which is also false for a file that cannot be examined
            _failed.TryRemove(path, out _);
        }
        catch (IOException gone) when (gone is FileNotFoundException or DirectoryNotFoundException)
        {
            _failed.TryRemove(path, out _);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            _failed[path] = failure;
            if (_log.Observe(out _))
                LogNotDeleted(logger, path, failure.Message);
        }
    }

    /// <summary>Repeats the deletions that failed.</summary>
    /// <returns>The error for a file that is still there; null if all are gone.</returns>
    public DaybookException? Retry()
    {
        foreach (var path in _failed.Keys)
            TryDelete(path);
        return _failed.Select(each => new DaybookException(ErrorCode.StoreFailed,
            $"The file '{each.Key}' of the disk tier cannot be deleted. Close the program that has it open, or fix its permissions: " +
            each.Value.Message, each.Value)).FirstOrDefault();
    }

    [LoggerMessage(1821, LogLevel.Warning, "The file '{File}' of the disk tier cannot be deleted, and keeps its space for now: {Reason}")]
    private static partial void LogNotDeleted(ILogger logger, string file, string reason);
}
