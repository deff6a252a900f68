using DotPulsar.Abstractions;
using DotPulsar.Exceptions;
using ByteSequence = System.Buffers.ReadOnlySequence<byte>;

namespace Daybook.Messaging.Pulsar;

/// <summary>What the errors of the client mean to an outlet.</summary>
/// <remarks>The client has an exception for each <c>ServerError</c> of <c>PulsarApi.proto</c>. Those not named here are retried.</remarks>
internal static class PulsarErrors
{
    /// <summary>The error as the outlet knows it; null for one that is no error of Pulsar.</summary>
    internal static DaybookException? Meaning(Exception error, string topic) => error switch
    {
        ProducerFencedException => new DaybookException(ErrorCode.Unavailable,
            $"Another owner has claimed topic '{topic}': {error.Message}", error),
        FaultedException { InnerException: { } cause } => Meaning(cause, topic) ?? new DaybookException(ErrorCode.Unavailable,
            $"Pulsar cannot be reached for topic '{topic}': {cause.Message}", error),
        _ when RemedyOf(error) is { } remedy => new DaybookException(ErrorCode.InvalidArgument,
            $"Pulsar rejects topic '{topic}': {error.Message.TrimEnd('.')}. {remedy}, then retry.", error),
        ProducerBlockedQuotaExceededException => new DaybookException(ErrorCode.Unavailable,
            $"The backlog of topic '{topic}' is full: {error.Message.TrimEnd('.')}. Consume it or raise its quota; the outlet then " +
            "continues.", error),
        AuthenticationException or AuthorizationException => new DaybookException(ErrorCode.Unavailable,
            $"Pulsar denied access to topic '{topic}': {error.Message.TrimEnd('.')}. Check the credentials, and allow this role to " +
            "produce and consume.", error),
        DotPulsarException => new DaybookException(ErrorCode.Unavailable,
            $"Pulsar did not accept events for topic '{topic}': {error.Message}", error),
        OperationCanceledException or TimeoutException => new DaybookException(ErrorCode.Unavailable,
            $"Pulsar did not respond in time for topic '{topic}'.", error),
        _ => null,
    };

    /// <summary>Whether an error of a send means that Pulsar will never take one of the messages that were pending.</summary>
    internal static bool IsRefusal(Exception error) =>
        (error is FaultedException ? error.InnerException : error) is NotAllowedException or TooLargeMessageException;

    /// <summary>The error that has ended a producer; null if there is none. The client only cancels the pending sends, and reports the
    /// cause to the next call.</summary>
    internal static async ValueTask<Exception?> FaultOfAsync(IProducer<ByteSequence> sender)
    {
        try
        {
            await sender.SendChannel.Completion(new CancellationToken(canceled: true)).ConfigureAwait(false);
            return null;
        }
        catch (Exception error)
        {
            return error is FaultedException or ProducerFencedException ? error : null;
        }
    }

    /// <summary>Null unless every further attempt would fail until the topic or the settings change.</summary>
    private static string? RemedyOf(Exception error) => error switch
    {
        TopicNotFoundException => "Create the partitioned topic with as many partitions as the book has",
        InvalidTopicNameException => "Use a name such as 'persistent://public/default/events'",
        TopicTerminatedException => "Give the outlet a new topic",
        IncompatibleSchemaException => "Use a topic without a schema, or turn off its schema validation",
        NotAllowedException => "Check the policies of the topic and its namespace",
        UnsupportedVersionException => "Upgrade Pulsar",
        InvalidSchemeException or ConnectionSecurityException => "Correct the service URL and the client's encryption policy",
        _ => null,
    };
}
