using System.Text.Json;
using Microsoft.AspNetCore.Http;

namespace Daybook.AspNetCore;

/// <summary>A stored event, as the <c>MapEvents</c> endpoint sends it to HTTP clients in a server-sent event.</summary>
/// <param name="Stream">The name of the stream (one aggregate's events) that the event belongs to, such as <c>account/alice</c>.</param>
/// <param name="Version">The event's sequence number within its stream.</param>
/// <param name="Time">When the command that produced the event was handled.</param>
/// <param name="Data">The event's content as JSON, or a Base64 string if the event is not stored as JSON.</param>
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
        var stream = new EventStream(context, streams, from, filter);
        context.Response.RegisterForDispose(stream);
        if (!stream.TryAdmit())
            throw new DaybookException(ErrorCode.Overloaded,
                "The server has no memory for another event stream. Retry later, or raise its option MemoryBudget.");
        await CheckAsync(context, from, context.RequestAborted).ConfigureAwait(false);
        if (from is not null && filter is not { SkipsExpired: true })
            await CheckExpiryAsync(streams, from, context.RequestAborted).ConfigureAwait(false);
        return stream;
    }

    /// <summary>A position from which nobody can read is a problem, and not the end of a stream that has begun.</summary>
    private static async Task CheckAsync(HttpContext context, BookPosition? from, CancellationToken cancellationToken)
    {
        // The first event of any tenant will do; that of this one may be far away.
        using var outside = ServedBook.HostOf(context)?.LeaveTenant();
        var streams = ServedBook.WholeOf(context).Streams;
        try
        {
            await foreach (var _ in streams.ReadAllAsync(from, new() { SkipsExpired = true }, cancellationToken).ConfigureAwait(false))
                return;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.OtherBook)
        {
            throw new HttpProblemException(StatusCodes.Status410Gone, "Gone", e.Message);
        }
    }

    /// <summary>Expired events are the oldest, so they are found soon. The first selected event may be far away.</summary>
    private async Task CheckExpiryAsync(IEventStore streams, BookPosition from, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(TimeSpan.FromSeconds(1), TimeProvider.System);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            await streams.ReadAllAsync(from, filter, either.Token).AnyAsync(either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The stream ends if it meets such events later.
        }
    }
}
