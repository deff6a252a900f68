using Daybook.Files;
using Daybook.Scheduling;

namespace Daybook.Embedded.Store.Log;

/// <summary>Makes the next segment file ready before it is needed, so that the log does not wait for its reservation.</summary>
/// <param name="files">Where the files are.</param>
/// <param name="bytes">Of a segment.</param>
/// <param name="scheduler">Makes files ahead; null makes each only when it is taken.</param>
internal sealed class SegmentSupply(SegmentFiles files, long bytes, Scheduler? scheduler) : IDisposable
{
    private Lazy<IFile>? _next;
    private long _number;

    /// <summary>Has a file made ready; a second call for it does nothing.</summary>
    [Unsupervised("The log creates the file itself if this fails, and gets the error.")]
    public void Prepare(long number)
    {
        if (scheduler is null || _number == number)
            return;
        _number = number;
        var next = _next = new Lazy<IFile>(() => files.Create(number, bytes));
        _ = scheduler.RunAsync(() => Result(next));
    }

    /// <summary>A file of zeros that is durable with its name. Makes it here if that has not begun: the log must not wait until a thread is
    /// free, since what occupies the threads may wait for the log.</summary>
    /// <exception cref="IOException">The disk is full, or fails.</exception>
    public IFile Take(long number)
    {
        var next = number == _number ? _next : null;
        _next = null;
        return Result(next) ?? files.Create(number, bytes);
    }

    /// <summary>Removes a file that was not needed; one that cannot be is dropped when the store is opened.</summary>
    public void Dispose()
    {
        if (Result(_next) is not { } unused)
            return;
        unused.Dispose();
        try
        {
            files.Remove(_number);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return;
        }
    }

    /// <summary>Null where there is none or the preparation failed: the caller that needs the file tries again and meets the error
    /// itself.</summary>
    private static IFile? Result(Lazy<IFile>? next)
    {
        try
        {
            return next?.Value;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
