using System.Net.ServerSentEvents;
using System.Text.Json;
using Microsoft.AspNetCore.Http;

namespace Daybook.AspNetCore;

/// <summary>Sends events to one client. While the client does not read, the stream closes its reader and keeps only a position.</summary>
internal sealed class EventStream(HttpContext context, IEventStore streams, BookPosition? from, EventFilter? filter) : IResult, IDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(1);

    private readonly ServerEvents _response = new(context);
    private BookPosition? _position = from;
    private IDisposable? _memory;

    /// <summary>A client of silos has no memory budget.</summary>
    public bool TryAdmit() => ServedBook.HostOf(context) is not { Local: not null } host || (_memory = host.TryAdmitReader()) is not null;

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        using var ended = _response.NewEnding();
        try
        {
            await _response.BeginAsync(ended.Token).ConfigureAwait(false);
            while (await SendAsync(ended.Token).ConfigureAwait(false) is { } stalled)
            {
                Dispose();
                await stalled.ConfigureAwait(false);
                await _response.BeatUntilAsync(AdmittedAsync(ended.Token), ended).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (ended.IsCancellationRequested)
        {
            // The client is gone, or the server stops and would wait for it.
        }
    }

    public void Dispose() => _memory?.Dispose();

    /// <returns>The write that the client does not take; null if the events have ended.</returns>
    private async Task<Task?> SendAsync(CancellationToken ended)
    {
        var json = GatewayJson.ForResponses(context.RequestServices);
        using var reading = CancellationTokenSource.CreateLinkedTokenSource(ended);
        var events = streams.SubscribeAsync(_position, filter, reading.Token).GetAsyncEnumerator(reading.Token);
        await using var disposing = events.ConfigureAwait(false);
        while (await _response.BeatUntilAsync(events.MoveNextAsync().AsTask(), reading).ConfigureAwait(false))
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
        return _response.WriteAsync(item, ended);
    }

    private async Task<bool> AdmittedAsync(CancellationToken ended)
    {
        ended.ThrowIfCancellationRequested();
        while (!TryAdmit())
            await Task.Delay(s_patience, TimeProvider.System, ended).ConfigureAwait(false);
        return true;
    }
}
