using System.Runtime.InteropServices;

namespace Daybook.Core.Common;

/// <summary>Finds time zones by their IANA names. Windows has its own names, and .NET does not translate them in a program with
/// <c>InvariantGlobalization</c>, such as the tool. So this asks the ICU library of Windows directly.</summary>
internal static partial class TimeZones
{
    private const int MaxNameLength = 128;

    /// <summary>What to do when a valid name is not found.</summary>
    public static string Remedy => OperatingSystem.IsWindows()
        ? "Older versions of Windows know only the names that 'tzutil /l' lists."
        : "If the name is right, install the package tzdata, which Alpine and other small images lack.";

    /// <returns>Null if this machine does not know the zone.</returns>
    public static TimeZoneInfo? Find(string name) => TimeZoneInfo.TryFindSystemTimeZoneById(name, out var zone)
        || (OperatingSystem.IsWindows() && WindowsNameOf(name) is { } other && TimeZoneInfo.TryFindSystemTimeZoneById(other, out zone))
        ? zone : null;

    private static string? WindowsNameOf(string name)
    {
        try
        {
            var (found, status) = (new char[MaxNameLength], 0);
            var length = GetWindowsTimeZoneId(name, name.Length, found, found.Length, ref status);
            return status <= 0 && length > 0 ? new string(found, 0, length) : null; // a negative status is only a warning
        }
        catch (Exception e) when (e is DllNotFoundException or EntryPointNotFoundException)
        {
            return null;
        }
    }

    [LibraryImport("icu.dll", EntryPoint = "ucal_getWindowsTimeZoneID", StringMarshalling = StringMarshalling.Utf16)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    [UnmanagedCallConv(CallConvs = [typeof(System.Runtime.CompilerServices.CallConvCdecl)])]
    private static partial int GetWindowsTimeZoneId(string name, int length, [Out] char[] result, int capacity, ref int status);
}
