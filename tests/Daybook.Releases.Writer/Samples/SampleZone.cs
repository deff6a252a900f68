namespace Daybook.Releases.Samples;

/// <summary>Samples are written and read in one time zone other than UTC, because some of their keys are local times.</summary>
internal static class SampleZone
{
    public const string Id = "Europe/Berlin";

    /// <summary>Whether this process is in the zone. It is not on Windows, or without the zone's data.</summary>
    public static bool IsEntered => TimeZoneInfo.Local.Id == Id;

    public static void Enter()
    {
        Environment.SetEnvironmentVariable("TZ", Id);
        TimeZoneInfo.ClearCachedData();
    }
}
