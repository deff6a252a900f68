using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;

namespace Daybook.Messaging.Nats;

/// <summary>
/// Streams that have the outlet's stream as a source. Servers before 2.10.14 check the header <c>Nats-Expected-Last-Subject-Sequence</c>
/// again when they copy a message, and drop the message unless the copy has the same sequence numbers as the original.
/// </summary>
internal static class SourcingStreams
{
    private static readonly Version s_firstSafe = new(2, 10, 14);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a stream would lose messages on this server.</exception>
    internal static async ValueTask RequireSafeAsync(NatsJSContext context, string stream, CancellationToken cancellationToken)
    {
        if (!Version.TryParse(context.Connection.ServerInfo?.Version.Split('-')[0], out var version) || version >= s_firstSafe)
            return;
        if (await FindLosingAsync(context, stream, cancellationToken).ConfigureAwait(false) is { } losing)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The stream '{losing}' has '{stream}' as a source, and NATS {version} would drop the outlet's messages on their way " +
                $"there. Upgrade the server to {s_firstSafe} or later, or delete '{losing}' and consume '{stream}' with a durable " +
                "consumer.");
    }

    private static async ValueTask<string?> FindLosingAsync(NatsJSContext context, string stream, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var other in context.ListStreamsAsync(cancellationToken: cancellationToken).ConfigureAwait(false))
            {
                if (other.Info.Config is { Sources: { } sources } config && sources.Any(s => s.Name == stream) && !IsPlainCopy(config))
                    return config.Name;
            }
            return null;
        }
        catch (NatsException)
        {
            return null; // the outlet's user need not have the right to list streams
        }
    }

    private static bool IsPlainCopy(StreamConfig config) =>
        config is { Retention: StreamConfigRetention.Limits, Sources.Count: 1, Subjects: null or { Count: 0 } }
        && string.IsNullOrEmpty(config.Sources.Single().FilterSubject);
}
