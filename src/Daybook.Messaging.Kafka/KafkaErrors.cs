using Confluent.Kafka;
using KafkaCode = Confluent.Kafka.ErrorCode;

namespace Daybook.Messaging.Kafka;

/// <summary>What the errors of the client and the servers mean to an outlet.</summary>
internal static class KafkaErrors
{
    /// <summary>All are retried, so an outlet continues by itself once an operator has corrected a right or a password.</summary>
    internal static DaybookException Meaning(KafkaException error, TopicPartition place)
    {
        var (where, reason) = ($"partition {place.Partition.Value} of topic '{place.Topic}'", error.Error.Reason.TrimEnd('.'));
        return new DaybookException(ErrorCode.Unavailable, error.Error.Code switch
        {
            KafkaCode.Local_Fenced or KafkaCode.ProducerFenced or KafkaCode.InvalidProducerEpoch =>
                $"Another owner has claimed {where}, or a transaction timed out: {reason}.",
            KafkaCode.TopicAuthorizationFailed =>
                $"Kafka denied access to {where}: {reason}. Allow this user to Write and Read the topic.",
            KafkaCode.TransactionalIdAuthorizationFailed =>
                $"Kafka denied a transaction for {where}: {reason}. Allow this user to Write the transactional ids that begin with " +
                "'daybook-'.",
            KafkaCode.ClusterAuthorizationFailed =>
                $"Kafka denied a producer for {where}: {reason}. Allow this user IdempotentWrite on the cluster.",
            _ when IsLoginFailure(error.Error) =>
                $"The login to Kafka for {where} failed: {reason}. Check the security protocol, the credentials and the certificates.",
            _ => $"Kafka did not accept events for {where}: {reason}.",
        }, error);
    }

    internal static bool IsLoginFailure(Error error) =>
        error.Code is KafkaCode.Local_Authentication or KafkaCode.SaslAuthenticationFailed or KafkaCode.Local_Ssl;

    internal static MessageRefusedException TooLarge(OutgoingMessage message, KafkaException error) => new(message,
        $"The message has {message.Content.Body.Length:N0} bytes excluding headers, more than the client (message.max.bytes) or the " +
        "topic (max.message.bytes) allows: " +
        error.Error.Reason, error);
}
