using NATS.Client.Core;
using NATS.Client.JetStream;

namespace Daybook.Messaging.Nats;

/// <summary>What the errors of the client and the server mean to an outlet.</summary>
internal static class NatsErrors
{
    internal const int NoStream = 10059;
    internal const int NoMessage = 10037;
    internal const int MessageTooLarge = 10054;
    internal const int SubjectsOverlap = 10065;
    internal const int HeadersTooLarge = 10097;
    private const int AccountLimitExceeded = 10002;
    private const int NoResources = 10023;
    private const int NoMemory = 10028;
    private const int NoStorage = 10047;
    private const int WrongLastSequence = 10071;
    private const int StoreFailed = 10077;
    private const int WrongLastSequenceInCluster = 10164;

    /// <summary>The error as the outlet knows it; null for one that is no error of NATS.</summary>
    /// <param name="error">What was thrown.</param>
    /// <param name="place">What was used, as the beginning of a sentence.</param>
    internal static DaybookException? Meaning(Exception error, string place) => error switch
    {
        NatsJSApiException { Error.ErrCode: WrongLastSequence or WrongLastSequenceInCluster } => new DaybookException(ErrorCode.Unavailable,
            $"{place} has a message that this outlet did not publish: another owner of the partition published it, or old messages were " +
            $"deleted. {error.Message}", error),
        NatsJSApiException { Error.ErrCode: SubjectsOverlap } => new DaybookException(ErrorCode.InvalidArgument,
            $"{place} cannot be created, because another stream has its subjects. Set {nameof(NatsBroker)}.{nameof(NatsBroker.Stream)} " +
            $"to that stream: {error.Message}", error),
        NatsException => new DaybookException(ErrorCode.Unavailable, $"{place} {Describe(error)}", error),
        _ => null,
    };

    private static string Describe(Exception error) => error switch
    {
        NatsJSApiException refused when IsFull(refused) =>
            $"cannot take more messages, because the stream or its storage is full: {error.Message}. Raise the limit, or delete messages " +
            "that were consumed; the outlet then continues.",
        NatsJSApiException => $"was refused by the server: {error.Message}",
        NatsNoRespondersException or NatsJSPublishNoResponseException =>
            $"does not respond: {error.Message}. Check that JetStream is enabled, that the stream includes the outlet's subjects, and " +
            "that this user may publish to them.",
        _ when error.GetBaseException() is NatsServerException refused => $"was refused by the server: {refused.Message}",
        _ => $"does not answer: {error.Message}",
    };

    private static bool IsFull(NatsJSApiException refused) =>
        refused.Error.ErrCode is AccountLimitExceeded or NoResources or NoMemory or NoStorage
        // The limits of a stream share their code with failures of the disk; only the text differs.
        || (refused.Error.ErrCode == StoreFailed && refused.Message.Contains("maximum", StringComparison.Ordinal));

    internal static MessageRefusedException TooLarge(OutgoingMessage message, Exception error) => new(message,
        $"The message has {message.Content.Body.Length:N0} bytes excluding headers, more than the server (max_payload) or the stream " +
        "(max_msg_size) allows: " +
        error.Message, error);
}
