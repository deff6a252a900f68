using Microsoft.AspNetCore.Http;

namespace Daybook.AspNetCore;

/// <summary>The query parameters that ask for aggregates as they were at a time.</summary>
internal static class AsOfParameters
{
    public const string TimeHelp = "Read the state as of this ISO 8601 time. A date, such as 2026-03-31, means the end of that day.";
    public const string ZoneHelp = "The time zone of 'asOf' if it has no offset, such as Europe/Berlin. Default: UTC.";

    /// <returns>Null if the request is not for a time.</returns>
    /// <exception cref="HttpProblemException">400: the time is not valid, or comes with a version.</exception>
    public static DateTimeOffset? Read(string? asOf, string? timeZone, string? version = null)
    {
        if (asOf is null)
            return null;
        try
        {
            return version is null ? AsOfTime.Parse(asOf, timeZone) : throw Bad("Specify either 'version' or 'asOf', not both.");
        }
        catch (DaybookException e)
        {
            throw Bad(e.Message);
        }
    }

    private static HttpProblemException Bad(string detail) => new(StatusCodes.Status400BadRequest, "Bad query", detail, "asOf");
}
