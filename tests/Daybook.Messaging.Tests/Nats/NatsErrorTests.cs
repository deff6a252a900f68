using Daybook.Messaging.Nats;
using Daybook.Messaging.Tests.Brokers;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;

namespace Daybook.Messaging.Tests.Nats;

/// <summary>Errors of clusters and of later servers, with the codes and statuses of server/errors.json in nats-server.</summary>
public sealed class NatsErrorTests
{
    [Theory]
    [InlineData(10002, 400, ErrorCode.Unavailable)] // the account is full
    [InlineData(10005, 400, ErrorCode.Unavailable)] // no peers
    [InlineData(10008, 503, ErrorCode.Unavailable)] // no leader
    [InlineData(10027, 400, ErrorCode.Unavailable)] // too many streams
    [InlineData(10058, 400, ErrorCode.Unavailable)] // created meanwhile
    [InlineData(10077, 503, ErrorCode.Unavailable)] // the disk failed
    [InlineData(10118, 500, ErrorCode.Unavailable)] // offline
    [InlineData(10158, 409, ErrorCode.Unavailable)] // a twin is being stored
    [InlineData(10164, 400, ErrorCode.Unavailable)] // another publisher
    [InlineData(10167, 429, ErrorCode.Unavailable)] // too many requests
    [InlineData(10226, 400, ErrorCode.Unavailable)] // being reconfigured
    [InlineData(10109, 400, ErrorCode.InvalidArgument)] // sealed
    [InlineData(10169, 400, ErrorCode.InvalidArgument)] // a stream of counters
    [InlineData(10097, 400, ErrorCode.TooLarge)] // headers
    [InlineData(10111, 500, ErrorCode.TooLarge)] // a rollup header
    [InlineData(10166, 400, ErrorCode.TooLarge)] // a TTL header
    [InlineData(10077, 503, ErrorCode.TooLarge, "message too large")]
    public void An_error_of_a_publish_is_judged_by_its_code(int code, int status, ErrorCode expected, string text = "")
    {
        var error = new NatsJSApiException(new ApiError { ErrCode = code, Code = status, Description = text });

        var meaning = NatsErrors.Refusal(error, Outgoing.Message(Guid.NewGuid(), 1, 0)) ?? NatsErrors.Meaning(error, "The subject");

        Assert.Equal(expected, meaning!.Code);
    }

    [Theory]
    [InlineData(10052, 500)] // an invalid configuration
    [InlineData(10113, 400)] // the account requires a size limit
    [InlineData(10128, 400)] // an invalid name
    public void A_stream_that_cannot_be_created_parks_the_outlet(int code, int status) => Assert.Equal(
        ErrorCode.InvalidArgument, NatsErrors.Meaning(new NatsJSApiException(new() { ErrCode = code, Code = status }), "It")!.Code);
}
