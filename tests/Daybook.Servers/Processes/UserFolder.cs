namespace Daybook.Servers.Processes;

/// <summary>Folders that the test processes of one user share. The temporary directory is common to all users of the machine, and none
/// can write to another's folder, so each name includes the user's.</summary>
internal static class UserFolder
{
    /// <summary>Creates the folder if necessary, and returns its path.</summary>
    internal static string For(string purpose) =>
        Directory.CreateDirectory(Path.Combine(Path.GetTempPath(), $"daybook-{purpose}-{Environment.UserName}")).FullName;
}
