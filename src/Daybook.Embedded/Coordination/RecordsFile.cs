using Daybook.Embedded.Files;
using Daybook.Files;

namespace Daybook.Embedded.Coordination;

/// <summary>
/// The file of a <see cref="CoordinationStore"/>. A small one is replaced by each write. A large one is appended to, so that the cost of a
/// write does not depend on the number of records. Used by one caller at a time.
/// </summary>
internal sealed class RecordsFile(DataFolder folder)
{
    public const string Name = "records";

    private const int SmallBytes = 32 * 1024;

    /// <summary>Where the next frame goes; null unless the file is open for appending.</summary>
    private long? _end;

    public string Path { get; } = System.IO.Path.Combine(folder.Path, Name);

    /// <summary>Reads the file, or creates it in a new folder.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>.</exception>
    public CoordinationState Load(Func<Guid> newId)
    {
        if (!folder.Files.Exists(Path))
            return folder.Id is null ? Establish(newId()) : throw Missing("the file 'records'");
        var bytes = SmallFiles.ReadAll(folder.Files, Path);
        var state = CoordinationFile.TryRead(bytes) ?? throw new DaybookException(ErrorCode.Corrupted, Damage);
        if (folder.Id is null)
            return state.LastVersion == 0 && state.Epochs.IsEmpty ? Establish(newId()) : throw Missing("the file FORMAT");
        if (CoordinationFile.IsAppendable(bytes) && !folder.IsReadOnly)
            Replace(state, isAppendable: false); // a killed process may not have flushed its last frame
        return state;
    }

    /// <summary>Makes a state durable.</summary>
    /// <param name="after">The next state.</param>
    /// <param name="leases">The leases that may have changed. Nulls are ignored.</param>
    /// <param name="keys">The same for records.</param>
    public void Write(CoordinationState after, IEnumerable<string?> leases, IEnumerable<string?> keys)
    {
        folder.EnsureOwned();
        var appends = after.Size > SmallBytes;
        if (appends && _end is { } end && end <= 2 * after.Size)
            Append(end, CoordinationFile.ToFrame(end, after, leases.OfType<string>().Distinct(), keys.OfType<string>().Distinct()));
        else
            Replace(after, appends);
        folder.EnsureOwned();
    }

    /// <summary>Finds out which state a failed write has left, and makes it durable.</summary>
    public CoordinationState Mend()
    {
        var found = CoordinationFile.TryRead(SmallFiles.ReadAll(folder.Files, Path)) ?? throw new IOException(Damage);
        Replace(found, isAppendable: false);
        return found;
    }

    /// <summary>Leaves a file with nothing but a state.</summary>
    public void Compact(CoordinationState state)
    {
        if (_end is null)
            return;
        folder.EnsureOwned();
        Replace(state, isAppendable: false);
    }

    /// <summary>Leaves a file with one checksum for all, so that any later damage is detected. Never throws.</summary>
    public void Close(CoordinationState state)
    {
        try
        {
            Compact(state);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The file stays as a crash would leave it.
        }
    }

    private string Damage => $"File '{Path}' is damaged: it failed its integrity check.";

    private void Append(long end, byte[] frame)
    {
        using var file = folder.Files.OpenWithRetry(Path, create: false);
        file.Write(end, [frame]);
        file.Sync();
        _end = end + frame.Length;
    }

    private void Replace(CoordinationState state, bool isAppendable)
    {
        if (isAppendable)
            folder.Upgrade();
        var bytes = isAppendable ? CoordinationFile.ToAppendable(state) : CoordinationFile.ToBytes(state);
        SmallFiles.Replace(folder.Files, Path, bytes);
        _end = isAppendable ? bytes.Length : null;
    }

    private CoordinationState Establish(Guid id)
    {
        Replace(CoordinationState.Empty, isAppendable: false);
        folder.Establish(id, CoordinationFile.WholeVersion);
        return CoordinationState.Empty;
    }

    private DaybookException Missing(string what) =>
        new(ErrorCode.Corrupted, $"Folder '{folder.Path}' is missing {what}; a file was removed from it.");
}
