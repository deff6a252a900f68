using Microsoft.AspNetCore.Http;

namespace Daybook.AspNetCore;

/// <summary>A request that is not valid; nothing was changed. It is answered with <c>application/problem+json</c>.</summary>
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

    /// <summary>404: what the address names does not exist.</summary>
    /// <param name="detail">What does not, in a sentence.</param>
    public static HttpProblemException NotFound(string detail) => new(StatusCodes.Status404NotFound, "Not found", detail);
}
