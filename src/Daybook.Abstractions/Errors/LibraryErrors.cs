using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Daybook;

/// <summary>Knows the exceptions of common client libraries by the full names of their types, so that Daybook references none.</summary>
internal static class LibraryErrors
{
    private static readonly Dictionary<string, Func<Exception, bool?>> s_rules = Rules();

    private static readonly HashSet<string> s_transient = new(StringComparer.Ordinal)
    {
        "Microsoft.EntityFrameworkCore.Storage.RetryLimitExceededException",
        "Polly.ExecutionRejectedException", // the base of timeouts, open circuits, rate limits and bulkheads
        "Confluent.Kafka.KafkaRetriableException",
        "NATS.Client.Core.NatsNoRespondersException", "NATS.Client.Core.NatsNoReplyException", "NATS.Client.Core.NatsTimeoutException",
        "NATS.Client.Core.NatsConnectionFailedException", "NATS.Client.JetStream.NatsJSPublishNoResponseException",
        "NATS.Client.JetStream.NatsJSApiNoResponseException", "NATS.Client.JetStream.NatsJSTimeoutException",
        "NATS.Client.JetStream.NatsJSConnectionException", "NATS.Client.Core.Internal.SocketClosedException",
        "DotPulsar.Exceptions.ServiceNotReadyException", "DotPulsar.Exceptions.TooManyRequestsException",
        "DotPulsar.Exceptions.ChannelNotReadyException", "DotPulsar.Exceptions.PersistenceException",
        "DotPulsar.Exceptions.ProducerBlockedQuotaExceededException",
        "MongoDB.Driver.MongoConnectionException", "MongoDB.Driver.MongoNotPrimaryException",
        "MongoDB.Driver.MongoNodeIsRecoveringException", "MongoDB.Driver.MongoExecutionTimeoutException",
        "MongoDB.Driver.MongoWaitQueueFullException", "MongoDB.Driver.MongoConnectionPoolPausedException",
        "Orleans.Runtime.SiloUnavailableException", "Orleans.Runtime.GatewayTooBusyException",
        "Orleans.Runtime.Messaging.ConnectionFailedException",
    };

    /// <summary>Returns null if the exception is unknown, or does not show its cause.</summary>
    public static bool? IsTransient(Exception error)
    {
        for (var type = error.GetType(); type?.FullName is { } name; type = type.BaseType)
        {
            if (s_transient.Contains(name))
                return true;
            if (s_rules.TryGetValue(name, out var rule))
                return rule(error);
        }
        return IsNpgsqlOutOfSync(error) ? true : null;
    }

    /// <summary>Npgsql closes the connection and throws a plain exception if it reuses a query whose preparation was interrupted.</summary>
    public static bool IsNpgsqlOutOfSync(Exception error) =>
        error.GetType() == typeof(Exception) && Says(error, "Received unexpected backend message") is true;

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Exception.TargetSite is kept with the others, but never read.")]
    private static Dictionary<string, Func<Exception, bool?>> Rules() => new(StringComparer.Ordinal)
    {
        [Kept("Microsoft.Data.Sqlite.SqliteException, Microsoft.Data.Sqlite")] =
            e => Number(e, "SqliteErrorCode") is 5 or 6 or 7 or 13 or 15, // BUSY, LOCKED, NOMEM, FULL, PROTOCOL
        [Kept("Microsoft.Data.SqlClient.SqlException, Microsoft.Data.SqlClient")] = SqlServer,
        [Kept("System.Data.SqlClient.SqlException, System.Data.SqlClient")] = SqlServer,
        [Kept("StackExchange.Redis.RedisConnectionException, StackExchange.Redis")] =
            e => $"{Read(e, "FailureType")}" != "AuthenticationFailure",
        ["StackExchange.Redis.RedisServerException"] = RedisReply,
        ["MongoDB.Driver.MongoAuthenticationException"] = _ => false,
        ["Orleans.Runtime.OrleansMessageRejectionException"] = e => e.InnerException is null ? true : null,
        [Kept("Grpc.Core.RpcException, Grpc.Core.Api")] = Grpc,
        [Kept("Azure.RequestFailedException, Azure.Core")] = e => Http(Number(e, "Status")),
        [Kept("System.ClientModel.ClientResultException, System.ClientModel")] = e => Http(Number(e, "Status")),
        [Kept("Microsoft.Azure.Cosmos.CosmosException, Microsoft.Azure.Cosmos.Client")] =
            e => Number(e, "StatusCode") is var status && status is 410 or 449 ? true : Http(status),
        [Kept("Azure.Messaging.ServiceBus.ServiceBusException, Azure.Messaging.ServiceBus")] = e => Read(e, "IsTransient") as bool?,
        [Kept("Azure.Messaging.EventHubs.EventHubsException, Azure.Messaging.EventHubs")] = e => Read(e, "IsTransient") as bool?,
        [Kept("Amazon.Runtime.AmazonServiceException, AWSSDK.Core")] = Aws,
        [Kept("Refit.ApiException, Refit")] = e => Http(Number(e, "StatusCode")),
        [Kept("Confluent.Kafka.KafkaException, Confluent.Kafka")] = Kafka,
        [Kept("RabbitMQ.Client.Exceptions.OperationInterruptedException, RabbitMQ.Client")] = RabbitMq,
        [Kept("RabbitMQ.Client.Exceptions.PublishException, RabbitMQ.Client")] =
            e => Read(e, "IsReturn") is false, // not unroutable, but refused, as by a full queue
        ["NATS.Client.Core.NatsException"] = e => Says(e, "can not connect uris"),
        ["NATS.Client.Core.NatsServerException"] =
            e => Says(e, "maximum connections", "maximum account active connections", "stale connection"),
        [Kept("NATS.Client.JetStream.NatsJSApiException, NATS.Client.JetStream")] = JetStream,
        [Kept("System.Net.Mail.SmtpException, System.Net.Mail")] = e => Smtp(e) ?? Says(e, "operation has timed out", "net_timeout"),
        ["MailKit.ProtocolException"] = e => Says(e, "unexpectedly disconnected"),
        [Kept("MailKit.Net.Smtp.SmtpCommandException, MailKit")] = Smtp,
    };

    /// <summary>After a status of success, reading the body has failed, so the inner exception decides.</summary>
    private static bool? Http(int? status) => status is >= 300 and { } known ? TransientErrors.IsHttpStatus(known) : null;

    /// <summary>For outages that have neither a type, a code nor an inner exception of their own.</summary>
    private static bool? Says(Exception error, params string[] phrases) =>
        Array.Exists(phrases, phrase => ExceptionText.Of(error).Contains(phrase, StringComparison.OrdinalIgnoreCase)) ? true : null;

    private static bool? Smtp(Exception error) => Number(error, "StatusCode") is >= 400 and { } status ? status < 500 : null;

    /// <summary>The codes are those that the SDK itself retries. Most come with status 400.</summary>
    private static bool? Aws(Exception error) => Read(error, "Retryable") is not null || Read(error, "ErrorCode")
        is "Throttling" or "ThrottlingException" or "ThrottledException" or "RequestThrottled" or "RequestThrottledException"
        or "TooManyRequestsException" or "ProvisionedThroughputExceededException" or "TransactionInProgressException" or "SlowDown"
        or "RequestLimitExceeded" or "BandwidthLimitExceeded" or "LimitExceededException" or "EC2ThrottledException"
        or "PriorRequestNotComplete" or "RequestTimeout" or "RequestTimeoutException"
        ? true
        : Http(Number(error, "StatusCode"));

    /// <summary>The first word of the server's reply is its error code.</summary>
    private static bool? RedisReply(Exception error) =>
        ExceptionText.Of(error).Split(' ')[0]
            is "LOADING" or "BUSY" or "TRYAGAIN" or "CLUSTERDOWN" or "MASTERDOWN" or "READONLY" or "OOM" or "NOREPLICAS"
        || Says(error, "max number of clients") is true;

    private static bool? SqlServer(Exception error) => Number(error, "Number") switch
    {
        -2 or -1 or 2 or 53 or 64 or 121 or 233 or 258 or 10053 or 10054 or 10060 or 10061 or 11001 => true, // timeouts and the network
        1204 or 1205 or 1222 or 3960 or 41301 or 41302 or 41305 or 41325 or 41839 => true, // locks and conflicts
        701 or 1105 or 8645 or 9002 or 10928 or 10929 or 40501 or 49918 or 49919 or 49920 => true, // no room, or throttled
        4060 or 4221 or 40143 or 40197 or 40540 or 40613 => true, // the database is starting or moving
        0 when error.InnerException is null => Number(error, "Class") == 20, // no server answers, outside Windows
        _ => null,
    };

    private static bool? Grpc(Exception error) => $"{Read(error, "StatusCode")}" switch
    {
        "Unavailable" or "DeadlineExceeded" or "ResourceExhausted" or "Aborted" or "Cancelled" => true,
        "Internal" or "Unknown" => null,
        _ => false,
    };

    private static bool? Kafka(Exception error)
    {
        _ = Kept("Confluent.Kafka.Error, Confluent.Kafka");
        return $"{Read(Read(error, "Error"), "Code")}" is "Local_Transport" or "Local_Resolve" or "Local_AllBrokersDown" or "Local_TimedOut"
            or "Local_MsgTimedOut" or "Local_TimedOutQueue" or "Local_QueueFull" or "RequestTimedOut" or "NetworkException"
            or "LeaderNotAvailable" or "NotLeaderForPartition" or "BrokerNotAvailable" or "GroupCoordinatorNotAvailable"
            or "NotEnoughReplicas" or "NotEnoughReplicasAfterAppend" or "ReplicaNotAvailable" or "KafkaStorageError" or "NotController"
            or "NotCoordinatorForGroup" or "GroupLoadInProgress" or "GroupLoadInProress" or "RebalanceInProgress" or "FencedLeaderEpoch"
            or "UnknownLeaderEpoch" or "PreferredLeaderNotAvailable" or "OffsetNotAvailable" or "ConcurrentTransactions"
            or "ThrottlingQuotaExceeded" or "Local_IsrInsuff" or "Local_WaitCoord" or "Local_Retry";
    }

    /// <summary>JetStream uses the statuses of HTTP, but 500 for many permanent errors.</summary>
    private static bool? JetStream(Exception error)
    {
        _ = Kept("NATS.Client.JetStream.Models.ApiError, NATS.Client.JetStream");
        return Number(Read(error, "Error"), "Code") is 408 or 429 or 503;
    }

    /// <summary>The AMQP reply codes: none (the connection was lost), connection forced, resource error, internal error.</summary>
    private static bool? RabbitMq(Exception error)
    {
        _ = Kept("RabbitMQ.Client.ShutdownEventArgs, RabbitMQ.Client");
        _ = Kept("RabbitMQ.Client.Events.ShutdownEventArgs, RabbitMQ.Client");
        return Number(Read(error, "ShutdownReason"), "ReplyCode") is { } code ? code is 0 or 320 or 506 or 541 : null;
    }

    /// <summary>Returns the full name of a type. If a trimmed program has that type, it keeps the type's properties.</summary>
    private static string Kept([DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicProperties)] string qualifiedName) =>
        qualifiedName.Split(',')[0];

    private static int? Number(object? owner, string property) => Read(owner, property) is (int or ushort or byte or Enum) and { } value
        ? Convert.ToInt32(value, CultureInfo.InvariantCulture)
        : null;

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Every type that is read here is passed to Kept.")]
    private static object? Read(object? owner, string property)
    {
        try
        {
            return owner?.GetType().GetProperties().FirstOrDefault(each => each.Name == property)?.GetValue(owner);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return null; // a derived class may throw
        }
    }
}
