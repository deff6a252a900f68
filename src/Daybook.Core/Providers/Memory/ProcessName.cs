using System.Globalization;

namespace Daybook.Memory;

/// <summary>How coordinators name the holder of a lease.</summary>
internal static class ProcessName
{
    /// <summary>The name of this process.</summary>
    public static string Here { get; } = string.Create(CultureInfo.InvariantCulture,
        $"process {Environment.ProcessId} on {Environment.MachineName}");
}
