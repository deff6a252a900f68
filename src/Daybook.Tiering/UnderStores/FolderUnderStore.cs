using System.Runtime.CompilerServices;
using Daybook.Coordination;
using Daybook.Files;
using Daybook.Scheduling;

namespace Daybook.Tiering;

/// <summary>Stores older events and backups in a folder, such as on a larger disk or a network share.</summary>
/// <remarks>
/// All processes of the book must have access to the folder. Each object is one file, whose name has <c>+</c> for each slash.
/// </remarks>
/// <param name="folder">
/// The folder, which is created on the first write. A relative path is resolved against the current directory immediately.
/// </param>
/// <param name="files">The file system, or null for the local one.</param>
public sealed class FolderUnderStore(string folder, IFileSystem? files = null) : IUnderStore
{
    private readonly string _folder = files is null ? Path.GetFullPath(folder) : folder;
    private readonly IFileSystem _files = files ?? new PhysicalFileSystem();

    /// <summary>The scheduler that runs blocking file I/O. Default: the thread pool.</summary>
    public Scheduler Scheduler { get; init; } = Scheduler.ThreadPool;

    /// <inheritdoc/>
    public string Place => $"folder '{_folder}'";

    /// <inheritdoc/>
    public async ValueTask PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken = default)
    {
        UnderStoreErrors.CheckObject(name, content);
        await RunAsync(name, () => Put(name, content), cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask<int> ReadAsync(string name, long offset, Memory<byte> destination, CancellationToken cancellationToken = default)
    {
        CoordinationKey.Check(name);
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        return await RunAsync(name, () => Read(name, offset, destination.Span), cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<string> ListAsync(
        string prefix, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        var start = prefix.Length == 0 ? "" : prefix + "/";
        foreach (var file in await RunAsync(prefix, List, cancellationToken).ConfigureAwait(false))
        {
            var name = file.Replace('+', '/');
            if (name.StartsWith(start, StringComparison.Ordinal))
                yield return name;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DeleteAsync(string name, CancellationToken cancellationToken = default)
    {
        CoordinationKey.Check(name);
        await RunAsync(name, () => Delete(name), cancellationToken).ConfigureAwait(false);
    }

    private string PathOf(string name)
    {
        var file = name.Replace('/', '+');
        return OperatingSystem.IsWindows() && FileNames.IsReservedOnWindows(file)
            ? throw new DaybookException(ErrorCode.InvalidArgument,
                $"Windows cannot store an object named '{name}' in {Place}. Avoid device names, such as 'nul', and a trailing dot.")
            : Path.Combine(_folder, file);
    }

    private bool Put(string name, ReadOnlyMemory<byte> content)
    {
        var path = PathOf(name);
        _files.CreateDirectory(_folder);
        if (!_files.Exists(path))
            SmallFiles.Replace(_files, path, content, $"{path}.{Scheduler.NewId():N}{SmallFiles.TemporaryEnding}");
        else if (SmallFiles.ReadAll(_files, path).AsSpan().SequenceEqual(content.Span))
            _files.SyncDirectory(_folder); // an earlier attempt may have ended before it
        else
            throw UnderStoreErrors.OtherContent(Place, name);
        return true;
    }

    private IReadOnlyList<string> List()
    {
        try
        {
            return _files.List(_folder);
        }
        catch (DirectoryNotFoundException)
        {
            return []; // nothing was stored yet
        }
    }

    private int Read(string name, long offset, Span<byte> destination)
    {
        using var file = _files.OpenReadWithRetry(PathOf(name));
        return file.Read(offset, destination);
    }

    private bool Delete(string name)
    {
        var path = PathOf(name);
        if (!_files.Exists(path))
            return false;
        _files.DeleteWithRetry(path);
        _files.SyncDirectory(_folder);
        return true;
    }

    private async ValueTask<T> RunAsync<T>(string name, Func<T> work, CancellationToken cancellationToken)
    {
        try
        {
            return await Scheduler.RunAsync(work, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            throw UnderStoreErrors.NoSuchObject(Place, name);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw UnderStoreErrors.Unavailable(Place, name, failure);
        }
    }
}
