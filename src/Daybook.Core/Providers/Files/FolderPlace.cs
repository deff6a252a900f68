namespace Daybook.Files;

/// <summary>
/// Notices that a folder was moved or deleted while it was held: its owner could go on writing to it, and nobody would find the data. Linux
/// knows the present path of an open folder. Elsewhere nothing is noticed.
/// </summary>
/// <param name="descriptor">The open folder.</param>
/// <param name="time">Decides when to look again.</param>
internal sealed class FolderPlace(int descriptor, TimeProvider time)
{
    /// <summary>How long a move may stay unnoticed while data is written.</summary>
    public static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(1);

    private readonly string? _first = PathOf(descriptor);
    private long _looked = time.GetTimestamp();
    private bool _isMoved;

    /// <summary>Whether the folder was in its place when last looked for.</summary>
    public bool IsKept()
    {
        if (!_isMoved && time.GetElapsedTime(_looked) >= LookEvery)
        {
            _looked = time.GetTimestamp();
            _isMoved = PathOf(descriptor) != _first;
        }
        return !_isMoved;
    }

    /// <summary>Null where the system does not know it.</summary>
    private static string? PathOf(int descriptor) =>
        OperatingSystem.IsLinux() && descriptor >= 0 ? new FileInfo($"/proc/self/fd/{descriptor}").LinkTarget : null;
}
