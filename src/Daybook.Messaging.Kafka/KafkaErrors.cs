using Confluent.Kafka;
using KafkaCode = Confluent.Kafka.ErrorCode;

namespace Daybook.Messaging.Kafka;

/// <summary>What the errors of the client and the servers mean to an outlet.</summary>
/// <remarks>
/// The codes are those of <c>Errors.java</c> in Kafka. Three kinds matter: a message is refused, a setting cannot work, or a new producer
/// may succeed. The last includes denied logins and rights, and codes that are only fatal to one producer, such as a sequence gap.
/// </remarks>
internal static class KafkaErrors
{
    internal static DaybookException Meaning(KafkaException error, TopicPartition place)
    {
        var (where, reason) = ($"partition {place.Partition.Value} of topic '{place.Topic}'", error.Error.Reason.TrimEnd('.'));
        if (RemedyOf(error.Error.Code) is { } remedy)
            return new DaybookException(ErrorCode.InvalidArgument, $"Kafka rejects {where}: {reason}. {remedy}, then retry.", error);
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

    /// <summary>Whether Kafka has refused the content of a request. That fails all its messages, whichever is to blame.</summary>
    internal static bool IsRefusal(Error error) => error.Code is KafkaCode.MsgSizeTooLarge or KafkaCode.RecordListTooLarge
        or KafkaCode.InvalidRecord or KafkaCode.InvalidTimestamp or KafkaCode.Local_InvalidDifferentRecord;

    internal static MessageRefusedException Refused(OutgoingMessage message, KafkaException error) => new(message, error.Error.Code switch
    {
        KafkaCode.MsgSizeTooLarge or KafkaCode.RecordListTooLarge =>
            $"The message has {message.Content.Body.Length:N0} bytes excluding headers, more than the client (message.max.bytes) or the " +
            "topic (max.message.bytes, segment.bytes) allows: ",
        KafkaCode.Local_QueueFull => "The message is larger than the client's whole queue (queue.buffering.max.kbytes): ",
        KafkaCode.InvalidTimestamp => "Kafka refused the message's timestamp. Check the clocks of this machine and the servers: ",
        _ => "Kafka refused the message as invalid. A compacted topic needs a key, and a server may validate schemas: ",
    } + error.Error.Reason, error);

    /// <summary>Null unless every further attempt with the same settings would fail.</summary>
    private static string? RemedyOf(KafkaCode code) => code switch
    {
        KafkaCode.TopicException => "Use a valid name that is not one of Kafka's internal topics",
        KafkaCode.InvalidTransactionTimeout => "Set TransactionTimeoutMs to at most the servers' transaction.max.timeout.ms",
        KafkaCode.UnsupportedCompressionType => "Choose another CompressionType",
        KafkaCode.InvalidRequiredAcks or KafkaCode.InvalidConfig or KafkaCode.InvalidRequest =>
            "Correct the client settings; the server's log has the details",
        KafkaCode.UnsupportedVersion or KafkaCode.UnsupportedForMessageFormat =>
            "Use servers and a message format that support transactions",
        _ => null,
    };
}
