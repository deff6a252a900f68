using BitFaster.Caching.Lfu;
using BitFaster.Caching.Scheduler;
using Daybook.Diagnostics;
using Daybook.Files;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Tiering.Reading;

/// <summary>
/// Objects of the under-store on a local disk, each a file, as many as the folder may have. What it holds need not be right: the reader
/// verifies it. Where the disk fails, the under-store is read instead.
/// </summary>
internal sealed partial class DiskTier(IUnderStore under, IFileSystem files, string folder, int capacity, Scheduler scheduler,
    TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMinutes(1);
    private readonly ConcurrentLfu<string, CachedObject> _objects =
        new(Environment.ProcessorCount, capacity, new ForegroundScheduler(), StringComparer.Ordinal);
    private readonly SharedLoads<string, bool> _loading = new(scheduler);
    private readonly AsyncLock _opening = new(scheduler);
    private readonly CacheDeletions _deletions = new(files, time, logger);
    private bool _isOpen;
    private readonly ConditionLog _failures = new(time);
    private long? _failed;
    private volatile Exception? _unlisted;

    /// <summary>After a failure the disk is left alone for a while, and until its files are known.</summary>
    private bool IsResting => _unlisted is not null || (_failed is { } failed && time.GetElapsedTime(failed) < s_pause);

    /// <summary>Reads a part of an object.</summary>
    /// <param name="name">The object.</param>
    /// <param name="length">The length of the whole object, which is brought here if it is not.</param>
    /// <param name="offset">Where the part begins.</param>
    /// <param name="destination">Is filled, unless the object ends before.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The number of bytes read.</returns>
    public async ValueTask<int> ReadAsync(string name, int length, long offset, Memory<byte> destination,
        CancellationToken cancellationToken)
    {
        if (!_isOpen)
            await OpenAsync(cancellationToken).ConfigureAwait(false);
        var read = await TryReadAsync(name, offset, destination, cancellationToken).ConfigureAwait(false);
        if (read == 0 && !IsResting)
        {
            await _loading.GetAsync(name, () => LoadAsync(name, length, cancellationToken), cancellationToken).ConfigureAwait(false);
            read = await TryReadAsync(name, offset, destination, cancellationToken).ConfigureAwait(false);
        }
        return read > 0 ? read : await under.ReadAsync(name, offset, destination, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Removes an object that does not verify.</summary>
    public void Forget(string name) => _objects.TryRemove(name);

    /// <summary>Removes all objects below a prefix.</summary>
    public void ForgetAll(string prefix)
    {
        foreach (var name in _objects.Keys.Where(name => name.StartsWith(prefix + "/", StringComparison.Ordinal)))
            Forget(name);
    }

    /// <summary>Makes sure that the files of all removed objects are gone.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.StoreFailed"/>: one cannot be deleted.</exception>
    public async ValueTask FinishDeletionsAsync(CancellationToken cancellationToken)
    {
        _objects.DoMaintenance();
        if (_deletions.HasFailures && await scheduler.RunAsync(_deletions.Retry, cancellationToken).ConfigureAwait(false) is { } failure)
            throw failure;
    }

    /// <summary>The names of its objects, including those that an earlier process left.</summary>
    public async ValueTask<List<string>> ListAsync(CancellationToken cancellationToken)
    {
        await OpenAsync(cancellationToken).ConfigureAwait(false);
        return _unlisted is { } failure
            ? throw new DaybookException(ErrorCode.StoreFailed,
                $"The disk tier in '{folder}' cannot be listed, and may hold removed data. Fix its permissions: {failure.Message}", failure)
            : [.. _objects.Keys];
    }

    private async ValueTask<int> TryReadAsync(string name, long offset, Memory<byte> destination, CancellationToken cancellationToken)
    {
        if (!_objects.TryGet(name, out var cached))
            return 0;
        var read = await scheduler.RunAsync(() => Read(cached, offset, destination.Span), cancellationToken).ConfigureAwait(false);
        if (read == 0)
            _objects.TryRemove(new KeyValuePair<string, CachedObject>(name, cached));
        return read;
    }

    private static int Read(CachedObject cached, long offset, Span<byte> destination)
    {
        try
        {
            return cached.Read(offset, destination);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }

    /// <returns>Whether it is here now.</returns>
    private async ValueTask<bool> LoadAsync(string name, int length, CancellationToken cancellationToken)
    {
        if (_objects.TryGet(name, out _))
            return true;
        var content = BufferPool<byte>.Instance.Rent(length);
        try
        {
            var read = await under.ReadAsync(name, 0, content.AsMemory(0, length), cancellationToken).ConfigureAwait(false);
            return await scheduler.RunAsync(() => Keep(name, content.AsMemory(0, read)), cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            BufferPool<byte>.Instance.Return(content);
        }
    }

    private bool Keep(string name, ReadOnlyMemory<byte> content)
    {
        var kept = new CachedObject(files, Path.Combine(folder, $"{name.Replace('/', '+')}.{scheduler.NewId():N}"), _deletions);
        try
        {
            files.CreateDirectory(folder); // somebody may have deleted it
            kept.Write(content);
            Add(name, kept);
            _failed = null;
            if (_failures.End(out var episode))
                LogWritable(logger, folder, episode.Duration);
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Fail(failure);
            kept.Dispose();
            return false;
        }
    }

    private void Add(string name, CachedObject added)
    {
        if (_objects.GetOrAdd(name, static (_, made) => made, added) != added)
            added.Dispose();
    }

    /// <summary>Takes over what an earlier process left.</summary>
    private async ValueTask OpenAsync(CancellationToken cancellationToken)
    {
        using var turn = await _opening.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (!_isOpen || _unlisted is not null)
            _isOpen = await scheduler.RunAsync(Open, cancellationToken).ConfigureAwait(false);
    }

    private bool Open()
    {
        var exists = false;
        try
        {
            files.CreateDirectory(folder);
            exists = true;
            foreach (var file in files.List(folder))
                Add(Path.GetFileNameWithoutExtension(file).Replace('+', '/'), new(files, Path.Combine(folder, file), _deletions));
            _unlisted = null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            _unlisted = exists ? failure : _unlisted;
            Fail(failure);
        }
        return true;
    }

    private void Fail(Exception failure)
    {
        if (_failures.Observe(out _))
            LogFailure(logger, folder, failure.Message);
        _failed = time.GetTimestamp();
    }

    [LoggerMessage(5002, LogLevel.Warning,
        "The disk tier in '{Folder}' cannot be written, and the under-store is read instead. Free up disk space, or give this process " +
        "write access: {Reason}")]
    private static partial void LogFailure(ILogger logger, string folder, string reason);

    [LoggerMessage(1028, LogLevel.Information, "The disk tier in '{Folder}' is writable again after {Duration}")]
    private static partial void LogWritable(ILogger logger, string folder, TimeSpan duration);
}
