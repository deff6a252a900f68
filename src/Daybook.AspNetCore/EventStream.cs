using System.Net.ServerSentEvents;
using System.Text.Json;
using Daybook.Scheduling;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Daybook.AspNetCore;

/// <summary>Sends events to one client. While the client does not read, the stream closes its reader and keeps only a position.</summary>
internal sealed class EventStream(HttpContext context, IEventStore streams, BookPosition? from, EventFilter? filter) : IResult, IDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(1);

    private BookPosition? _position = from;
    private IDisposable? _memory;

    private TimeSpan Heartbeat => ServedBook.OptionsOf(context)?.EventHeartbeat ?? DaybookHttpOptions.DefaultHeartbeat;

    /// <summary>A client of silos has no memory budget.</summary>
    public bool TryAdmit() => ServedBook.HostOf(context) is not { Local: not null } host || (_memory = host.TryAdmitReader()) is not null;

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var stopping = context.RequestServices.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stopping, context.RequestAborted);
        try
        {
            await BeginAsync(ended.Token).ConfigureAwait(false);
            while (await SendAsync(ended.Token).ConfigureAwait(false) is { } stalled)
            {
                Dispose();
                await stalled.ConfigureAwait(false);
                await BeatUntilAsync(AdmittedAsync(ended.Token), ended).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (ended.IsCancellationRequested)
        {
            // The client is gone, or the server stops and would wait for it.
        }
    }

    public void Dispose() => _memory?.Dispose();

    /// <summary>Sends the headers, so that the client learns that it is connected.</summary>
    private async Task BeginAsync(CancellationToken ended)
    {
        context.Response.Headers["X-Accel-Buffering"] = "no"; // nginx would hold events back until its buffer is full
        await TypedResults.ServerSentEvents(AsyncEnumerable.Empty<SseItem<string>>()).ExecuteAsync(context).ConfigureAwait(false);
        await context.Response.Body.FlushAsync(ended).ConfigureAwait(false);
    }

    /// <returns>The write that the client does not take; null if the events have ended.</returns>
    private async Task<Task?> SendAsync(CancellationToken ended)
    {
        var json = GatewayJson.ForResponses(context.RequestServices);
        using var reading = CancellationTokenSource.CreateLinkedTokenSource(ended);
        var events = streams.SubscribeAsync(_position, filter, reading.Token).GetAsyncEnumerator(reading.Token);
        await using var disposing = events.ConfigureAwait(false);
        while (await BeatUntilAsync(events.MoveNextAsync().AsTask(), reading).ConfigureAwait(false))
        {
            var writing = WriteAsync(events.Current, json, ended);
            await writing.WaitAsync(s_patience, TimeProvider.System, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!writing.IsCompletedSuccessfully)
                return writing;
        }
        return null;
    }

    private Task WriteAsync(BookEvent next, JsonSerializerOptions json, CancellationToken ended)
    {
        (var recorded, _position) = (next.Recorded, next.Checkpoint);
        var body = GatewayJson.OfStored(recorded.Data);
        var sent = new StreamedEvent(recorded.Stream.Value, recorded.Version.Value, recorded.Metadata.Time, body);
        var item = new SseItem<string>(JsonSerializer.Serialize(sent, json), recorded.Type) { EventId = _position.ToString() };
        return SseFormatter.WriteAsync(AsyncEnumerable.Repeat(item, 1), context.Response.Body, ended);
    }

    private async Task<bool> AdmittedAsync(CancellationToken ended)
    {
        ended.ThrowIfCancellationRequested();
        while (!TryAdmit())
            await Task.Delay(s_patience, TimeProvider.System, ended).ConfigureAwait(false);
        return true;
    }

    /// <summary>Sends comments during a wait. The previous event is written completely by now.</summary>
    private async Task<bool> BeatUntilAsync(Task<bool> next, CancellationTokenSource waiting)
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
