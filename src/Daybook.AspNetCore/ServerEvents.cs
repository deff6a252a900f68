using System.Net.ServerSentEvents;
using Daybook.Scheduling;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Daybook.AspNetCore;

/// <summary>A response of server-sent events.</summary>
internal sealed class ServerEvents(HttpContext context)
{
    private TimeSpan Heartbeat => ServedBook.OptionsOf(context)?.EventHeartbeat ?? DaybookHttpOptions.DefaultHeartbeat;

    /// <summary>Is cancelled when the client is gone, or the server stops and would wait for it.</summary>
    public CancellationTokenSource NewEnding() => CancellationTokenSource.CreateLinkedTokenSource(
        context.RequestServices.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping, context.RequestAborted);

    /// <summary>Sends the headers, so that the client learns that it is connected.</summary>
    public async Task BeginAsync(CancellationToken ended)
    {
        context.Response.Headers["X-Accel-Buffering"] = "no"; // nginx would hold events back until its buffer is full
        await TypedResults.ServerSentEvents(AsyncEnumerable.Empty<SseItem<string>>()).ExecuteAsync(context).ConfigureAwait(false);
        await context.Response.Body.FlushAsync(ended).ConfigureAwait(false);
    }

    public Task WriteAsync(SseItem<string> item, CancellationToken ended) =>
        SseFormatter.WriteAsync(AsyncEnumerable.Repeat(item, 1), context.Response.Body, ended);

    /// <summary>Sends comments during a wait. The previous event is written completely by now.</summary>
    public async Task<bool> BeatUntilAsync(Task<bool> next, CancellationTokenSource waiting)
    {
        try
        {
            while (!next.IsCompleted)
            {
                await ((Task)next).WaitAsync(Heartbeat, context.RequestServices.GetRequiredService<TimeProvider>())
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (!next.IsCompleted)
                    await context.Response.WriteAsync(":\n\n", waiting.Token).ConfigureAwait(false);
            }
        }
        catch
        {
            await Scheduler.ThreadPool.CancelAsync(waiting).ConfigureAwait(false); // a reader cannot be disposed while it waits
            await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
        return await next.ConfigureAwait(false);
    }
}
