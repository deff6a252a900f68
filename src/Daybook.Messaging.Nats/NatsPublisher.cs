using NATS.Client.Core;
using NATS.Client.JetStream;

namespace Daybook.Messaging.Nats;

/// <summary>
/// Publishes to one subject. It waits for each answer before the next message: the server names the sequence number that the next one must
/// state.
/// </summary>
internal sealed class NatsPublisher(NatsConnection connection, NatsJSContext context, INatsJSStream stream, string subject,
    (ulong Sequence, LastMessage? Message) last) : IReadablePublisher
{
    private ulong _sequence = last.Sequence;

    public LastMessage? Last => last.Message;

    public async ValueTask PublishAsync(IReadOnlyList<OutgoingMessage> messages, CancellationToken cancellationToken = default)
    {
        if (connection.ConnectionState != NatsConnectionState.Open)
            throw new DaybookException(ErrorCode.Unavailable, $"The connection for the subject '{subject}' is down.");
        foreach (var message in messages)
        {
            try
            {
                _sequence = await PublishAsync(message, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception error) when (NatsErrors.Refusal(error, message) is { } refusal)
            {
                throw refusal;
            }
            catch (Exception error) when (NatsErrors.Meaning(error, $"The subject '{subject}'") is { } meaning)
            {
                throw meaning;
            }
        }
    }

    public async ValueTask<LastMessage?> ReadLastAsync(CancellationToken cancellationToken = default) =>
        (await StoredHeaders.LastOfAsync(stream, subject, cancellationToken).ConfigureAwait(false)).Message;

    public ValueTask DisposeAsync() => connection.DisposeAsync();

    private async ValueTask<ulong> PublishAsync(OutgoingMessage message, CancellationToken cancellationToken)
    {
        var headers = new NatsHeaders(message.Headers.Count);
        foreach (var (name, value) in message.Headers)
            headers[name] = value;
        var options = new NatsJSPubOpts { ExpectedLastSubjectSequence = _sequence };
        var answer = await context.PublishAsync(
            subject, message.Content.Body, NatsRawSerializer<ReadOnlyMemory<byte>>.Default, options, headers,
            cancellationToken).ConfigureAwait(false);
        if (answer.Error is not null)
            throw new NatsJSApiException(answer.Error);
        return answer.Duplicate ? throw await DroppedAsync(message, cancellationToken).ConfigureAwait(false) : answer.Seq;
    }

    /// <summary>The server checks a <c>Nats-Msg-Id</c> before the sequence number, so a former publisher may have sent the twin.</summary>
    private async ValueTask<DaybookException> DroppedAsync(OutgoingMessage message, CancellationToken cancellationToken) =>
        (await StoredHeaders.LastOfAsync(stream, subject, cancellationToken).ConfigureAwait(false)).Sequence == _sequence
            ? new MessageRefusedException(message,
                "The server dropped the message, because an earlier one had the same header 'Nats-Msg-Id'. Give each event its own " +
                "value, or remove the header; the outlet does not need it.")
            : new DaybookException(ErrorCode.Unavailable, $"Another publisher has written to the subject '{subject}'.");
}
