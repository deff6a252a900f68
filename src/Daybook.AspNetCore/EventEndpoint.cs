using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Daybook.Scheduling;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Daybook.AspNetCore;

/// <summary>The payload of a server-sent event.</summary>
/// <param name="Stream">The event's stream.</param>
/// <param name="Version">The event's version in that stream.</param>
/// <param name="Time">When its command was handled.</param>
/// <param name="Data">The stored body, or a Base64 string if the body is not JSON.</param>
public sealed record StreamedEvent(string Stream, long Version, DateTimeOffset Time, JsonElement Data);

/// <summary>Sends the events of all streams as server-sent events, which begin anew after the last one that the client names.</summary>
internal sealed class EventEndpoint(EventFilter? filter)
{
    private const string LastEventId = "Last-Event-ID";

    /// <param name="context">The request.</param>
    /// <param name="after">The id of the last event that the client has; the header wins,
    /// since it is the client that sends it when it connects again.</param>
    public async Task<IResult> ReadAsync(HttpContext context, string? after = null)
    {
        var streams = ServedBook.Of(context).Streams;
        var last = context.Request.Headers[LastEventId].ToString() is { Length: > 0 } id ? id : after;
        var from = string.IsNullOrEmpty(last) ? null : BookPosition.Parse(last);
        await CheckAsync(context, from, context.RequestAborted).ConfigureAwait(false);
        return new Following(streams, from, filter);
    }

    /// <summary>A position from which nobody can read is a problem, and not the end of a stream that has begun.</summary>
    private static async Task CheckAsync(HttpContext context, BookPosition? from, CancellationToken cancellationToken)
    {
        // The first event of any tenant will do; that of this one may be far away.
        using var outside = ServedBook.HostOf(context)?.LeaveTenant();
        var streams = ServedBook.WholeOf(context).Streams;
        try
        {
            await foreach (var _ in streams.ReadAllAsync(from, cancellationToken: cancellationToken).ConfigureAwait(false))
                return;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.OtherBook)
        {
            throw new HttpProblemException(StatusCodes.Status410Gone, "Gone", e.Message);
        }
    }

    private sealed class Following(IEventStore streams, BookPosition? from, EventFilter? filter) : IResult
    {
        public async Task ExecuteAsync(HttpContext httpContext)
        {
            var stopping = httpContext.RequestServices.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(stopping, httpContext.RequestAborted);
            httpContext.Response.Headers["X-Accel-Buffering"] = "no"; // nginx would hold events back until its buffer is full
            try
            {
                await TypedResults.ServerSentEvents(EventsAsync(httpContext, ended.Token)).ExecuteAsync(httpContext).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (ended.IsCancellationRequested)
            {
                // The client is gone, or the server stops and would wait for it.
            }
        }

        private async IAsyncEnumerable<SseItem<string>> EventsAsync(HttpContext context,
            [EnumeratorCancellation] CancellationToken cancellationToken)
        {
            await context.Response.Body.FlushAsync(cancellationToken).ConfigureAwait(false); // the client learns now that it is connected
            var json = GatewayJson.ForResponses(context.RequestServices);
            using var reading = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var events = streams.SubscribeAsync(from, filter, reading.Token).GetAsyncEnumerator(reading.Token);
            await using var disposing = events.ConfigureAwait(false);
            while (await BeatUntilAsync(events.MoveNextAsync().AsTask(), context, reading).ConfigureAwait(false))
            {
                var recorded = events.Current.Recorded;
                var sent = new StreamedEvent(
                    recorded.Stream.Value, recorded.Version.Value, recorded.Metadata.Time, GatewayJson.OfStored(recorded.Data));
                yield return new(JsonSerializer.Serialize(sent, json), recorded.Type) { EventId = events.Current.Checkpoint.ToString() };
            }
        }

        /// <summary>Sends comments until the next event is there. The previous event is written completely by now.</summary>
        private static async Task<bool> BeatUntilAsync(Task<bool> next, HttpContext context, CancellationTokenSource reading)
        {
            try
            {
                while (!next.IsCompleted)
                {
                    var interval = ServedBook.OptionsOf(context)?.EventHeartbeat ?? DaybookHttpOptions.DefaultHeartbeat;
                    await ((Task)next).WaitAsync(interval, context.RequestServices.GetRequiredService<TimeProvider>())
                        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                    if (!next.IsCompleted)
                        await context.Response.WriteAsync(":\n\n", reading.Token).ConfigureAwait(false);
                }
            }
            catch
            {
                await Scheduler.ThreadPool.CancelAsync(reading).ConfigureAwait(false); // it cannot be disposed while it waits
                await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                throw;
            }
            return await next.ConfigureAwait(false);
        }
    }
}
