using System.Text;
using NATS.Client.Core;
using NATS.Client.JetStream;

namespace Daybook.Messaging.Nats;

/// <summary>What the errors of the client and the server mean to an outlet.</summary>
/// <remarks>
/// The codes are those of <c>server/errors.json</c> in nats-server. Each has an HTTP status. With 400 and 412 the request is at fault,
/// except for conflicts, limits of the account and changes of the cluster. Other statuses pass, except for an invalid configuration.
/// </remarks>
internal static class NatsErrors
{
    internal const int NoStream = 10059;
    internal const int NoMessage = 10037;
    internal const int SubjectsOverlap = 10065;
    private const int AccountLimitExceeded = 10002;
    private const int NoPeers = 10005;
    private const int NoResources = 10023;
    private const int TooManyStreams = 10027;
    private const int NoMemory = 10028;
    private const int PeerNotMember = 10040;
    private const int ServerNotMember = 10044;
    private const int NoStorage = 10047;
    private const int InvalidConfig = 10052;
    private const int MessageTooLarge = 10054;
    private const int NameInUse = 10058;
    private const int WrongLastSequence = 10071;
    private const int StoreFailed = 10077;
    private const int HeadersTooLarge = 10097;
    private const int Sealed = 10109;
    private const int RollupFailed = 10111;
    private const int StreamMoving = 10124;
    private const int WrongLastSequenceInCluster = 10164;
    private const int CountersOnly = 10169;
    private const int ReplicaBehind = 10180;
    private const int MembersChanging = 10202;
    private const int StreamChanging = 10226;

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
        NatsJSApiException refused when IsPermanent(refused) => new DaybookException(ErrorCode.InvalidArgument,
            $"{place} cannot be used: {error.Message}. Create a writable stream for the outlet's subjects with the settings that your " +
            $"account needs, and set {nameof(NatsBroker)}.{nameof(NatsBroker.Stream)} to its name.", error),
        NatsException => new DaybookException(ErrorCode.Unavailable, $"{place} {Describe(error)}", error),
        _ => null,
    };

    /// <summary>Null unless the error means that the server will never take this message, although it may take others.</summary>
    internal static MessageRefusedException? Refusal(Exception error, OutgoingMessage message) => error switch
    {
        NatsPayloadTooLargeException or NatsJSApiException { Error.ErrCode: MessageTooLarge or HeadersTooLarge } =>
            TooLarge(message, error),
        // Older servers write "message to large".
        NatsJSApiException { Error.ErrCode: StoreFailed } when error.Message.EndsWith(" large", StringComparison.Ordinal) =>
            TooLarge(message, error),
        NatsJSApiException { Error.ErrCode: not (Sealed or CountersOnly) } refused when IsPermanent(refused) =>
            new(message, $"The server refused the message: {error.Message}. Check its headers that begin with 'Nats-'.", error),
        _ => null,
    };

    private static bool IsPermanent(NatsJSApiException refused) => refused.Error.ErrCode switch
    {
        InvalidConfig or RollupFailed => true,
        WrongLastSequence or WrongLastSequenceInCluster or NameInUse => false,
        NoPeers or PeerNotMember or ServerNotMember or StreamMoving or ReplicaBehind or MembersChanging or StreamChanging => false,
        _ => refused.Error.Code is 400 or 412 && !IsFull(refused),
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
        refused.Error.ErrCode is AccountLimitExceeded or TooManyStreams or NoResources or NoMemory or NoStorage
        // The limits of a stream share their code with failures of the disk; only the text differs.
        || (refused.Error.ErrCode == StoreFailed && refused.Message.Contains("maximum", StringComparison.Ordinal));

    private static MessageRefusedException TooLarge(OutgoingMessage message, Exception error) => new(message,
        $"The message has {message.Content.Body.Length:N0} bytes of body and about {HeaderBytes(message):N0} bytes of headers. Together " +
        $"they are more than the server (max_payload) or the stream (max_msg_size) allows: {error.Message}", error);

    /// <summary>Each header is a line with a colon and a space. The client adds a few of its own.</summary>
    private static int HeaderBytes(OutgoingMessage message) =>
        message.Headers.Sum(header => Encoding.UTF8.GetByteCount($"{header.Key}: {header.Value}\r\n"));
}
