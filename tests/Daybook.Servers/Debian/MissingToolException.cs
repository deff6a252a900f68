namespace Daybook.Servers.Debian;

/// <summary>
/// A program that a test needs is not on this machine and cannot be installed; the message names it and the reason.
/// A test that is marked <c>[SkippableFact(typeof(MissingToolException))]</c> is skipped with it, unless <c>CI</c> is <c>true</c> on Linux.
/// </summary>
public class MissingToolException : Exception
{
    private MissingToolException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception that skips a test, or fails it when <c>CI</c> is <c>true</c> on Linux.</summary>
    /// <param name="message">Which program is missing, and why it cannot be installed.</param>
    public static MissingToolException Create(string message) =>
        OperatingSystem.IsLinux() && string.Equals(Environment.GetEnvironmentVariable("CI"), "true", StringComparison.OrdinalIgnoreCase)
            ? new RequiredToolException($"{message} With CI=true a missing program fails its tests. Install it, or unset CI to skip them.")
            : new MissingToolException(message);

    /// <summary>The fixtures use Debian's paths, Linux's signals and /proc, so a program of the same name elsewhere is of no use.</summary>
    internal static void ThrowUnlessLinux(string program)
    {
        if (!OperatingSystem.IsLinux())
            throw Create($"Needs Linux: the fixtures run '{program}' only there.");
    }

    // SkippableFact compares exception types exactly, so a derived type fails the test.
    private sealed class RequiredToolException(string message) : MissingToolException(message);
}
