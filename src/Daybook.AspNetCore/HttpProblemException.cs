using Microsoft.AspNetCore.Http;

namespace Daybook.AspNetCore;

/// <summary>
/// The exception thrown for an invalid HTTP request, which has changed nothing. It produces an <c>application/problem+json</c> response.
/// </summary>
/// <param name="status">The HTTP status.</param>
/// <param name="title">What is wrong, in a few words.</param>
/// <param name="detail">What is wrong, in a sentence that names the header or field.</param>
/// <param name="path">The JSON path of the field at fault; null when there is none.</param>
public sealed class HttpProblemException(int status, string title, string detail, string? path = null) : Exception(detail), IAccessError
{
    /// <summary>The HTTP status.</summary>
    public int Status => status;

    /// <summary>What is wrong, in a few words.</summary>
    public string Title => title;

    /// <summary>The JSON path of the field at fault; null when there is none.</summary>
    public string? Field => path;

    /// <summary>Whether the body does not have the form of its type, as opposed to being refused by the application's code.</summary>
    internal bool IsAboutJson { get; init; }

    bool IAccessError.DeniesAccess => status is StatusCodes.Status401Unauthorized or StatusCodes.Status403Forbidden;

    /// <summary>Creates a 404 Not Found exception.</summary>
    /// <param name="detail">A sentence that says what was not found.</param>
    public static HttpProblemException NotFound(string detail) => new(StatusCodes.Status404NotFound, "Not found", detail);
}
