namespace Daybook.Files;

/// <summary>Creates scratch files that only this user can read, and that are deleted when they are closed.</summary>
internal static class TemporaryFile
{
    /// <summary>Creates and opens the file in one step, so that no other program can open it first.</summary>
    public static FileStream Create(int bufferSize)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite, Share = FileShare.None,
            BufferSize = bufferSize, Options = FileOptions.DeleteOnClose,
        };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        return new FileStream(Path.Combine(Path.GetTempPath(), $"daybook-{Path.GetRandomFileName()}"), options);
    }
}
