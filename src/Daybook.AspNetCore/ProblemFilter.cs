using Daybook.Terminals;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.AspNetCore;

/// <summary>Answers what fails with a problem. What is wrong inside is for the log; only in development is it for the client,
/// too.</summary>
internal static partial class ProblemFilter
{
    /// <summary>For operators, who may see keys.</summary>
    public static ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext invocation, EndpointFilterDelegate next) =>
        RunAsync(invocation, next, showsKeys: true);

    /// <summary>For the clients of an application.</summary>
    public static ValueTask<object?> InvokeForClientAsync(EndpointFilterInvocationContext invocation, EndpointFilterDelegate next) =>
        RunAsync(invocation, next, showsKeys: false);

    private static async ValueTask<object?> RunAsync(
        EndpointFilterInvocationContext invocation, EndpointFilterDelegate next, bool showsKeys)
    {
        var services = invocation.HttpContext.RequestServices;
        try
        {
            return await next(invocation).ConfigureAwait(false);
        }
        catch (Exception e) when (services.GetRequiredService<IHostEnvironment>().IsDevelopment() is var showsAll
            && ProblemResult.Of(e, showsAll, showsAll || showsKeys) is { } problem)
        {
            if (e is DaybookException { IsTransient: false } error
                && ProblemResult.StatusOf(error) >= StatusCodes.Status500InternalServerError)
                LogFailed(TerminalText.Escaping(services.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(DaybookEndpoints))), e,
                    invocation.HttpContext.Request.Path);
            return problem;
        }
    }

    [LoggerMessage(2101, LogLevel.Error, "The request to {Path} failed")]
    private static partial void LogFailed(ILogger logger, Exception exception, string path);
}
