using Confluent.Kafka;

namespace Daybook.Messaging.Kafka;

/// <summary>Builds an outlet's producers and consumers from the application's settings and callbacks.</summary>
internal sealed class KafkaClients(ClientConfig config, Action<LogMessage> log, Action<IClient, string>? refreshToken)
{
    internal IProducer<string, byte[]> NewProducer(string transactionalId)
    {
        var settings = new ProducerConfig(SharedSettings())
        {
            TransactionalId = transactionalId,
            EnableIdempotence = true,
            AllowAutoCreateTopics = false,
            DeliveryReportFields = "none", // the error is always reported
        };
        var builder = new ProducerBuilder<string, byte[]>(settings).SetLogHandler((_, message) => log(message));
        return (refreshToken is null ? builder : builder.SetOAuthBearerTokenRefreshHandler(RefreshToken)).Build();
    }

    internal IConsumer<Ignore, Ignore> NewConsumer(Action<Error> onError)
    {
        var settings = new ConsumerConfig(SharedSettings())
        {
            GroupId = "daybook", // demanded by the client; nothing is committed
            EnableAutoCommit = false,
            EnablePartitionEof = true,
            FetchWaitMaxMs = 10, // at the end nothing more is waited for
            IsolationLevel = IsolationLevel.ReadCommitted,
        };
        var builder = new ConsumerBuilder<Ignore, Ignore>(settings).SetLogHandler((_, message) => log(message))
            .SetErrorHandler((_, error) => onError(error));
        return (refreshToken is null ? builder : builder.SetOAuthBearerTokenRefreshHandler(RefreshToken)).Build();
    }

    /// <summary>Each kind of client rejects the .NET settings of the other. They could also turn off the delivery reports and headers
    /// that the outlet needs.</summary>
    private Dictionary<string, string> SharedSettings() => config
        .Where(each => !each.Key.StartsWith("dotnet.producer.", StringComparison.Ordinal)
            && !each.Key.StartsWith("dotnet.consumer.", StringComparison.Ordinal))
        .ToDictionary();

    /// <summary>Unless it is told of a failure, the client never asks for a token again.</summary>
    private void RefreshToken(IClient client, string settings)
    {
        try
        {
            refreshToken!(client, settings);
        }
        catch (Exception error)
        {
            client.OAuthBearerSetTokenFailure($"{nameof(KafkaBroker.RefreshOAuthToken)} threw {error.GetType().Name}: {error.Message}");
        }
    }
}
