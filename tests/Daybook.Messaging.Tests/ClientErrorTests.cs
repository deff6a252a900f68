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
}
