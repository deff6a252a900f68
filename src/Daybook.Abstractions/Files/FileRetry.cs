namespace Daybook.Files;

#pragma warning disable RS0030 // the only place that makes these calls; file operations block their thread in any case

/// <summary>
/// Retries file operations that Windows refuses while another program, such as a virus scanner, has the file open. A refused operation has
/// changed nothing. Writes and flushes are never retried. BannedSymbols.txt rejects calls that bypass this class.
/// </summary>
internal static class FileRetry
{
    /// <summary>The HRESULT of ERROR_SHARING_VIOLATION.</summary>
    public const int SharingViolation = unchecked((int)0x80070020);

    /// <summary>How many retries are made without a pause.</summary>
    public const int ImmediateRetries = 2;

    private const int LockViolation = unchecked((int)0x80070021);
    private const int FolderNotEmpty = unchecked((int)0x80070091); // a deleted file can keep its name until it is closed
    private const int FileIsMapped = unchecked((int)0x800704C8);
    private const int LimitMilliseconds = 2_000;
    private const int LongestPauseMilliseconds = 100;

    public static IFile OpenWithRetry(this IFileSystem files, string path, bool create) => Run(() => files.Open(path, create));

    public static IFile OpenReadWithRetry(this IFileSystem files, string path) => Run(() => files.OpenRead(path));

    public static void DeleteWithRetry(this IFileSystem files, string path) => Run(() => files.Delete(path));

    public static void RenameWithRetry(this IFileSystem files, string from, string to) => Run(() => files.Rename(from, to));

    /// <summary>Deletes a folder with all its contents.</summary>
    public static void DeleteWithRetry(this DirectoryInfo folder) => Run(() => folder.Delete(recursive: true));

    public static void Copy(string from, string to) => Run(() => File.Copy(from, to));

    public static void Run(Action operation) => Run(() =>
    {
        operation();
        return true;
    });

    /// <summary>Runs an operation. If it is still refused after two seconds, its last error is thrown.</summary>
    /// <param name="operation">The operation.</param>
    /// <param name="sleep">Waits for a number of milliseconds; null to block the thread.</param>
    public static T Run<T>(Func<T> operation, Action<int>? sleep = null)
    {
        for (var (retries, waited) = (0, 0); ; retries++)
        {
            try
            {
                return operation();
            }
            catch (Exception failure) when (waited < LimitMilliseconds && MayBeBrief(failure))
            {
                if (retries < ImmediateRetries)
                    continue;
                var pause = Math.Clamp(waited, 1, LongestPauseMilliseconds);
                (sleep ?? Thread.Sleep)(pause);
                waited += pause;
            }
        }
    }

    public static bool IsSharingViolation(Exception failure) => failure is IOException { HResult: SharingViolation or LockViolation };

    /// <summary>Windows also reports a file in use as "access denied". On Unix that error is permanent, and .NET gives it an inner
    /// exception with the error number.</summary>
    private static bool MayBeBrief(Exception failure) => IsSharingViolation(failure)
        || failure is UnauthorizedAccessException { InnerException: null } or IOException { HResult: FolderNotEmpty or FileIsMapped };
}
