using Microsoft.AspNetCore.Http;

namespace Daybook.AspNetCore;

/// <summary>The query parameters that ask for aggregates as they were at a time.</summary>
internal static class AsOfParameters
{
    /// <returns>Null if the request is not for a time.</returns>
    /// <exception cref="HttpProblemException">400: the time is not valid, or comes with a version.</exception>
    public static DateTimeOffset? Read(HttpRequest request, string? version = null)
    {
        var (asOf, timeZone) = ((string?)request.Query["asOf"], (string?)request.Query["timeZone"]);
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
