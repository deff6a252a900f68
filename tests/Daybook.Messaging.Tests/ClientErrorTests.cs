using System.Net;
using System.Net.Sockets;
using Confluent.Kafka;
using Daybook.Projections;
using NATS.Client.Core;
using KafkaCode = Confluent.Kafka.ErrorCode;

namespace Daybook.Messaging.Tests;

/// <summary>The errors that code gets when it uses a broker's client itself.</summary>
public sealed class ClientErrorTests
{
    [Theory]
    [InlineData(KafkaCode.Local_MsgTimedOut, FailureKind.Retry)]
    [InlineData(KafkaCode.NotLeaderForPartition, FailureKind.Retry)]
    [InlineData(KafkaCode.MsgSizeTooLarge, FailureKind.RetryThenPark)]
    [InlineData(KafkaCode.TopicAuthorizationFailed, FailureKind.RetryThenPark)]
    public void Kafka_error_is_judged_by_its_code(KafkaCode code, FailureKind kind) =>
        Assert.Equal(kind, ProjectionFailures.Of(new ProduceException<string, string>(new Error(code), new())));

    [Fact]
    public void Missing_answer_is_transient_and_a_refusal_is_not()
    {
        Assert.Equal(FailureKind.Retry, ProjectionFailures.Of(new NatsNoRespondersException()));
        Assert.Equal(FailureKind.Retry, ProjectionFailures.Of(new NatsTimeoutException()));
        Assert.Equal(FailureKind.Retry, ProjectionFailures.Of(new NATS.Client.JetStream.NatsJSPublishNoResponseException()));
        Assert.Equal(FailureKind.Retry, ProjectionFailures.Of(new DotPulsar.Exceptions.ServiceNotReadyException("")));
        Assert.Equal(FailureKind.RetryThenPark, ProjectionFailures.Of(new NatsPayloadTooLargeException("")));
    }

    [Fact]
    public async Task Nats_server_that_is_down_is_an_outage()
    {
        using var closed = new Socket(SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        await using var client = new NatsConnection(new() { Url = $"nats://127.0.0.1:{((IPEndPoint)closed.LocalEndPoint!).Port}" });

        var error = await Assert.ThrowsAsync<NatsException>(() => client.ConnectAsync().AsTask());
        Assert.Equal(FailureKind.Retry, ProjectionFailures.Of(error));
    }

    [Theory]
    [InlineData("maximum connections exceeded", FailureKind.Retry)]
    [InlineData("Authorization Violation", FailureKind.RetryThenPark)]
    public void Nats_refusal_is_judged_by_its_reason(string reason, FailureKind kind) =>
        Assert.Equal(kind, ProjectionFailures.Of(new NatsException("", new NatsServerException(reason))));
}
