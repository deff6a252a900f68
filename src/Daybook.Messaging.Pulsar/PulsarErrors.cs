using DotPulsar.Exceptions;

namespace Daybook.Messaging.Pulsar;

/// <summary>What the errors of the client mean to an outlet.</summary>
internal static class PulsarErrors
{
    /// <summary>The error as the outlet knows it; null for one that is no error of Pulsar.</summary>
    internal static DaybookException? Meaning(Exception error, string topic) => error switch
    {
        ProducerFencedException => new DaybookException(ErrorCode.Unavailable,
            $"Another owner has claimed topic '{topic}': {error.Message}", error),
        FaultedException { InnerException: { } cause } => Meaning(cause, topic) ?? new DaybookException(ErrorCode.Unavailable,
            $"Pulsar cannot be reached for topic '{topic}': {cause.Message}", error),
        TopicNotFoundException => new DaybookException(ErrorCode.InvalidArgument,
            $"Pulsar did not find topic '{topic}': {error.Message.TrimEnd('.')}. Create the partitioned topic with as many partitions " +
            "as the book has.", error),
        AuthenticationException or AuthorizationException => new DaybookException(ErrorCode.Unavailable,
            $"Pulsar denied access to topic '{topic}': {error.Message.TrimEnd('.')}. Check the credentials, and allow this role to " +
            "produce and consume.", error),
        DotPulsarException => new DaybookException(ErrorCode.Unavailable,
            $"Pulsar did not accept events for topic '{topic}': {error.Message}", error),
        OperationCanceledException or TimeoutException => new DaybookException(ErrorCode.Unavailable,
            $"Pulsar did not respond in time for topic '{topic}'.", error),
        _ => null,
    };
}
