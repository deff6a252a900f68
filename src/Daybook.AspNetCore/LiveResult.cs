using System.Text.Json;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.AspNetCore;

/// <summary>Sends the results of a watch to one client. While the client does not read, nothing is read for it.</summary>
internal sealed class LiveResult<TResult>(ServerEvents events, IAsyncEnumerator<TResult> results, CancellationTokenSource ended) : IResult
{
    private static readonly TimeSpan s_longestLogin = TimeSpan.FromDays(30);

    /// <summary>Waits for the first result, so that a failure is a problem, and not the end of a stream that has begun.</summary>
    public static async Task<IResult> StartAsync(HttpContext context, IAsyncEnumerable<TResult> watch)
    {
        var events = new ServerEvents(context);
        var ended = events.NewEnding();
        context.Response.RegisterForDispose(ended);
        var results = watch.GetAsyncEnumerator(ended.Token);
        context.Response.RegisterForDisposeAsync(results);
        return await results.MoveNextAsync().ConfigureAwait(false)
            ? new LiveResult<TResult>(events, results, ended)
            : throw new DaybookException(ErrorCode.Unavailable, "The server is stopping. Connect again.");
    }

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var json = GatewayJson.ForResponses(httpContext.RequestServices);
        using var login = LoginOf(httpContext);
        try
        {
            await events.BeginAsync(ended.Token).ConfigureAwait(false);
            var last = JsonSerializer.Serialize(results.Current, json);
            await events.WriteAsync(new(last), ended.Token).ConfigureAwait(false);
            using var expiring = login?.Token.Register(ended.Cancel);
            while (await events.BeatUntilAsync(results.MoveNextAsync().AsTask(), ended).ConfigureAwait(false))
            {
                var next = JsonSerializer.Serialize(results.Current, json);
                if (next != last)
                    await events.WriteAsync(new(last = next), ended.Token).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is DaybookException or HttpProblemException
            || (e is OperationCanceledException && ended.IsCancellationRequested))
        {
            // A client that connects again gets the problem, or a current result.
        }
    }

    /// <summary>Policies are checked once for a request, so it must not outlast its cookie or token.</summary>
    private static CancellationTokenSource? LoginOf(HttpContext context)
    {
        if (context.Features.Get<IAuthenticateResultFeature>()?.AuthenticateResult?.Properties?.ExpiresUtc is not { } expires)
            return null;
        var time = context.RequestServices.GetRequiredService<TimeProvider>();
        return new(TimeSpan.FromTicks(Math.Clamp((expires - time.GetUtcNow()).Ticks, 0, s_longestLogin.Ticks)), time);
    }
}
