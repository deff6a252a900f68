using Daybook.Scheduling;

namespace Daybook.Core.Rpc;

/// <summary>
/// The sender's side of the resend protocol, without a clock or a network. A late request gets an inquiry, and is sent again only if its
/// receiver does not know it or its partition has another owner: repeating requests that are running would keep a busy owner busy.
/// A repetition keeps its number, so the first result of either attempt ends the wait.
/// </summary>
/// <remarks>One caller at a time. Times are measured from any fixed moment.</remarks>
/// <param name="ownerOf">Where a partition is; null if that is not known.</param>
/// <param name="send">Sends a letter.</param>
/// <param name="noOwner">The error of a request that could not be sent.</param>
internal sealed class OpenRequests<TPeer>(
    Func<PartitionId, TPeer?> ownerOf, Action<TPeer, Letter> send, Func<PartitionId, DaybookException> noOwner)
    where TPeer : class
{
    /// <summary>How many times as long as usual a response takes before it is late.</summary>
    private const int Late = 4;

    /// <summary>The number of responses in the moving average of their time.</summary>
    private const int Smoothing = 16;

    private readonly Dictionary<long, Request> _open = [];
    private long _last;
    private TimeSpan _usual = RouteTimes.LatestInquiry / Late;
    private TimeSpan? _closesAt;

    public bool IsEmpty => _open.Count == 0;

    /// <summary>Sends a request now, or as soon as its partition has an owner.</summary>
    public void Add(PartitionId partition, byte[] bytes, Promise<byte[]> response, TimeSpan timeout, TimeSpan now)
    {
        if (_closesAt is not null)
        {
            response.TrySetException(BookClosing.Error());
            return;
        }
        var late = TimeSpan.FromTicks(Math.Clamp(Late * _usual.Ticks, RouteTimes.Tick.Ticks, RouteTimes.LatestInquiry.Ticks));
        var request = new Request(partition, new Letter(LetterKind.Request, ++_last, bytes), response, now, timeout, late);
        if (RpcFrame.IsIdlePoll(bytes))
            request.NextInquiry = RouteTimes.PollInquiry;
        _open.Add(_last, request);
        if (ownerOf(partition) is { } owner)
            Send(request, owner);
    }

    /// <summary>Refuses new requests. The open ones end at the first review from the given time on.</summary>
    public void Close(TimeSpan at) => _closesAt = _closesAt < at ? _closesAt : at;

    public void Take(TPeer from, Letter response, TimeSpan now)
    {
        if (!_open.TryGetValue(response.Number, out var request) || request.Receiver is not { } receiver)
            return;
        if (response.Bytes is [0, ..]) // a result
            Complete(request, response.Bytes, now);
        else if (from != receiver) // the attempt at the newer owner decides
            return;
        else if (response.Bytes is [])
            Send(request, ownerOf(request.Partition) ?? receiver);
        else if (request.IsRepeated && ResponseError.Of(response.Bytes) is { } error)
            Fail(request, InDoubtAfter(error));
        else
            Complete(request, response.Bytes, now);
    }

    /// <summary>Ends, redirects and inquires about the requests that need it. Call it regularly, and when owners have changed.</summary>
    /// <returns>Whether a request waits for its partition to have an owner.</returns>
    public bool Review(TimeSpan now)
    {
        var (late, lacksOwner) = (default(List<Request>), false);
        foreach (var request in _open.Values) // a dictionary allows removals meanwhile
        {
            var (age, owner) = (now - request.Since, ownerOf(request.Partition));
            lacksOwner |= owner is null;
            if (now >= _closesAt || (request.Receiver is null && _closesAt is not null))
                Fail(request, request.Receiver is null ? BookClosing.Error() : Unanswered(request.Partition));
            else if (request.Receiver is null && (age > request.Timeout || (owner is null && age > RouteTimes.WaitForOwner)))
                Fail(request, noOwner(request.Partition));
            else if (age > request.Timeout)
                Fail(request, TimedOut(request.Partition));
            else if (owner is not null && owner != request.Receiver && (request.Receiver is null || age >= request.LateAfter))
                Send(request, owner);
            else if (owner is not null && age >= request.NextInquiry)
                (late ??= []).Add(request);
        }
        if (late is not null)
            Inquire(late, now);
        return lacksOwner;
    }

    private static InDoubtException TimedOut(PartitionId partition) => new(ErrorCode.Unavailable,
        $"The owner of partition {partition} did not respond in time (option {nameof(DaybookOptions.RequestTimeout)}).");

    private static InDoubtException Unanswered(PartitionId partition) =>
        new(ErrorCode.Closed, $"The book was closed before the owner of partition {partition} responded.");

    /// <summary>An error of one attempt does not show that the other one had no effect.</summary>
    private static InDoubtException InDoubtAfter(DaybookException error) =>
        new(error.Code, $"The response to a request was lost, and resending the request failed: {error.Message}");

    private void Inquire(List<Request> late, TimeSpan now)
    {
        foreach (var request in late)
        {
            var age = now - request.Since;
            request.NextInquiry = age + (age < RouteTimes.RarestInquiry ? age : RouteTimes.RarestInquiry);
        }
        foreach (var requests in late.GroupBy(request => request.Receiver!, request => request.Letter.Number))
            send(requests.Key, Letter.Inquiry([.. requests]));
    }

    private void Send(Request request, TPeer to)
    {
        (request.IsRepeated, request.Receiver) = (request.Receiver is not null, to);
        send(to, request.Letter);
    }

    private void Complete(Request request, byte[] response, TimeSpan now)
    {
        _open.Remove(request.Letter.Number);
        _usual += (now - request.Since - _usual) / Smoothing;
        request.Response.TrySetResult(response);
    }

    private void Fail(Request request, DaybookException error)
    {
        _open.Remove(request.Letter.Number);
        request.Response.TrySetException(error);
    }

    private sealed record Request(
        PartitionId Partition, Letter Letter, Promise<byte[]> Response, TimeSpan Since, TimeSpan Timeout, TimeSpan LateAfter)
    {
        /// <summary>Where it was sent last; null while it has not been sent.</summary>
        public TPeer? Receiver { get; set; }

        public bool IsRepeated { get; set; }

        /// <summary>Its age at the next inquiry.</summary>
        public TimeSpan NextInquiry { get; set; } = LateAfter;
    }
}
