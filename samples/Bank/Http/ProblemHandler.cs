using Microsoft.AspNetCore.Diagnostics;

namespace Bank.Http;

/// <summary>Every error of the API is problem+json; this class converts exceptions.</summary>
internal sealed class ProblemHandler(ILogger<ProblemHandler> log) : IExceptionHandler
{
    public async ValueTask<bool> TryHandleAsync(HttpContext httpContext, Exception exception, CancellationToken cancellationToken)
    {
        var problem = ProblemResult.Of(exception, showsCause: true) ?? TypedResults.Problem(
            "The request failed; see the log for the reason.", statusCode: StatusCodes.Status500InternalServerError,
            title: "Internal error");
        await problem.ExecuteAsync(httpContext);
        if (httpContext.Response.StatusCode >= 500 && exception is not DaybookException { IsTransient: true })
            TerminalText.Escaping(log).LogError(exception, "{Method} {Path} failed", httpContext.Request.Method, httpContext.Request.Path);
        return true;
    }
}
