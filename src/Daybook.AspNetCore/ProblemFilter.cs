using Daybook.Diagnostics;
using Daybook.Terminals;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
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
                LogFailed(LoggerOf(services), e, RouteOf(invocation.HttpContext));
            return problem;
        }
        catch (Exception e) when (IsUnansweredOutage(e, invocation.HttpContext))
        {
            LogOutage(LoggerOf(services), e, RouteOf(invocation.HttpContext));
            return ProblemResult.OfOutage(e, showsCause: services.GetRequiredService<IHostEnvironment>().IsDevelopment());
        }
        catch (Exception e) when (MaskedErrors.MaskOf(e) is not null && services.GetService<IExceptionHandler>() is null)
        {
            throw MaskedErrors.Of(e); // the web server logs it
        }
    }

    /// <summary>The values in a path may be personal, so the log gets its pattern.</summary>
    private static string RouteOf(HttpContext context) => (context.GetEndpoint() as RouteEndpoint)?.RoutePattern.RawText ?? "";

    /// <summary>Whether a service that a preparation or behavior calls is down or late, the client still waits, and the application has no
    /// handler for its own exceptions.</summary>
    private static bool IsUnansweredOutage(Exception error, HttpContext context) =>
        (error is OperationCanceledException || TransientErrors.IsOutage(error))
        && error is not (ConnectionResetException or ConnectionAbortedException)
        && !context.RequestAborted.IsCancellationRequested && !context.Response.HasStarted
        && context.RequestServices.GetService<IExceptionHandler>() is null;

    private static ILogger LoggerOf(IServiceProvider services) =>
        TerminalText.Escaping(services.GetRequiredService<ILoggerFactory>().CreateSafeLogger(typeof(DaybookEndpoints).FullName!));

    [LoggerMessage(1601, LogLevel.Warning, "The request to {Path} failed, because a service that it depends on is unavailable")]
    private static partial void LogOutage(ILogger logger, Exception exception, string path);

    [LoggerMessage(2101, LogLevel.Error, "The request to {Path} failed")]
    private static partial void LogFailed(ILogger logger, Exception exception, string path);
}
