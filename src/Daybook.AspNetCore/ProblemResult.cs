using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Daybook.AspNetCore;

/// <summary>Converts exceptions to <c>application/problem+json</c> responses.</summary>
public static class ProblemResult
{
    /// <summary>How many seconds a client waits before it sends again what has failed as transient.</summary>
    internal const string RetryAfter = "1";

    /// <summary>
    /// Converts an exception from the book, its endpoints or the server to a problem details response. The response has the
    /// <see cref="ErrorCode"/> as <c>code</c>, and <c>Retry-After</c> if the error is transient.
    /// </summary>
    /// <param name="exception">The exception.</param>
    /// <param name="showsCause">Whether the answer has the message of an error that is not the client's (status 500 and above). Such a
    /// message may name folders, servers and processes. If false, other messages lose their keys and what they say about other
    /// senders' commands.</param>
    /// <returns>The answer; null for exceptions of other kinds.</returns>
    public static IResult? Of(Exception exception, bool showsCause) => Of(exception, showsCause, showsKeys: showsCause);

    internal static IResult? Of(Exception exception, bool showsCause, bool showsKeys) => exception switch
    {
        HttpProblemException e => Of(e),
        DaybookException e => Problem(e, StatusOf(e), showsCause, showsKeys),
        BadHttpRequestException e => Problem(e.StatusCode, "Bad request", e.Message),
        _ => null,
    };

    internal static IResult Of(HttpProblemException e) => Problem(e.Status, e.Title, e.Message, ("field", e.Field));

    /// <summary>The response to a transient error in the application's own code. A behavior may have failed after the decision.</summary>
    internal static IResult OfOutage(Exception error, bool showsCause) => new Later(Problem(
        StatusCodes.Status503ServiceUnavailable, "A service is unavailable",
        "A service that the request depends on is unavailable or did not respond in time. Retry later. For a command, use the same " +
        $"idempotency key.{(showsCause ? $" {ExceptionText.Of(error)}" : "")}",
        ("code", nameof(ErrorCode.Unavailable))));

    /// <summary>The status of an error.</summary>
    internal static int StatusOf(DaybookException e) => e is InDoubtException ? StatusCodes.Status504GatewayTimeout : e.Code switch
    {
        ErrorCode.InvalidArgument => StatusCodes.Status400BadRequest,
        ErrorCode.UnknownType => StatusCodes.Status404NotFound,
        ErrorCode.TenantSuspended => StatusCodes.Status403Forbidden,
        ErrorCode.Truncated or ErrorCode.TenantDeleted => StatusCodes.Status410Gone,
        ErrorCode.TooLarge => StatusCodes.Status413PayloadTooLarge,
        ErrorCode.CommandIdReused => StatusCodes.Status422UnprocessableEntity,
        ErrorCode.Overloaded => StatusCodes.Status429TooManyRequests,
        ErrorCode.HandlerFailed or ErrorCode.Corrupted => StatusCodes.Status500InternalServerError,
        _ => StatusCodes.Status503ServiceUnavailable,
    };

    private static IResult Problem(DaybookException e, int status, bool showsCause, bool showsKeys)
    {
        var isClients = status < StatusCodes.Status500InternalServerError;
        var title = e.Code switch
        {
            ErrorCode.Overloaded => "Too many requests",
            ErrorCode.TenantSuspended => "The tenant is suspended",
            ErrorCode.TenantDeleted => "The tenant was deleted",
            _ => isClients ? "The request is not valid" : "The book failed",
        };
        var detail = isClients ? (showsKeys ? e.Message : ClientText.Of(e)) : (showsCause ? e.Message : WithoutCause(e));
        var problem = Problem(status, title, detail, ("code", e.Code.ToString()));
        return e.IsTransient || e is InDoubtException ? new Later(problem) : problem;
    }

    private static string WithoutCause(DaybookException e) => e switch
    {
        InDoubtException => "It is not known yet whether the request took effect.",
        _ when CommandGateway.IsStop(e) =>
            "The book is stopped, because its database may have lost commands. This attempt wrote nothing. Event 1422 in the server log " +
            "names the 'daybook failover' command that resumes it. Retry a command with the same idempotency key.",
        _ when CommandGateway.IsMissedRemoval(e) =>
            "A read model that the request needs has missed a removal, and cannot be read until it is refolded. Retry later. If this " +
            "lasts, the server's 'progress' health check names the projection and the remedy.",
        { Code: ErrorCode.NotOwner } =>
            "The book is being opened, or another process owns it. Nothing was written. Retry later. For a command, use the same " +
            "idempotency key.",
        { IsTransient: true } => "The book is temporarily unavailable. Nothing was written. Retry later. For a command, use the same " +
            "idempotency key.",
        _ => "The request failed. See the server log for details.",
    };

    /// <summary>A problem with further members. Those that are null are left out.</summary>
    internal static ProblemHttpResult Problem(int status, string title, string detail,
        params ReadOnlySpan<(string Name, object? Value)> more)
    {
        var extensions = new Dictionary<string, object?>();
        foreach (var (name, value) in more)
        {
            if (value is not null)
                extensions[name] = value;
        }
        return TypedResults.Problem(detail, statusCode: status, title: title, extensions: extensions);
    }

    private sealed class Later(IResult problem) : IResult
    {
        public Task ExecuteAsync(HttpContext httpContext)
        {
            httpContext.Response.Headers.RetryAfter = RetryAfter;
            return problem.ExecuteAsync(httpContext);
        }
    }
}
