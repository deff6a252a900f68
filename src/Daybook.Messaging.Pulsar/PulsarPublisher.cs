using System.Buffers;
using DotPulsar;
using DotPulsar.Abstractions;
using DotPulsar.Extensions;

namespace Daybook.Messaging.Pulsar;

/// <summary>Publishes to one topic. Messages are sent one behind the other, without waiting for the answers between them.</summary>
internal sealed class PulsarPublisher(
    IPulsarClient client, IProducer<ReadOnlySequence<byte>> sender, (ulong Sequence, LastMessage? Message) last, string topic, int maxBytes,
    TimeSpan timeout)
    : IReadablePublisher
{
    internal const int MaxPending = 1000;
    private const int OffsetShift = 20;
    private const int Framing = 1024;

    private ulong _sequence = last.Sequence;
    private bool _isChecked;

    public LastMessage? Last => last.Message;

    public async ValueTask PublishAsync(IReadOnlyList<OutgoingMessage> messages, CancellationToken cancellationToken = default)
    {
        if (messages.FirstOrDefault(IsTooLarge) is { } large)
            throw new MessageRefusedException(
                large, $"The message has {large.Content.Body.Length:N0} bytes excluding headers; Pulsar allows {maxBytes:N0} including " +
                    "headers (maxMessageSize).");
        try
        {
            var skipped = _isChecked ? 0 : 1;
            if (!_isChecked)
                await PublishTwiceAsync(messages[0], cancellationToken).WaitAsync(timeout, TimeProvider.System, cancellationToken)
                    .ConfigureAwait(false);
            foreach (var some in messages.Skip(skipped).Chunk(MaxPending))
            {
                var sent = Array.ConvertAll(some,
                    message => sender.Send(Metadata(message, Next(message)), message.Content.Body, cancellationToken).AsTask());
                await Task.WhenAll(sent).WaitAsync(timeout, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested && PulsarErrors.Meaning(error, topic) is { } meaning)
        {
            throw meaning;
        }
    }

    public async ValueTask<LastMessage?> ReadLastAsync(CancellationToken cancellationToken = default)
    {
        using var limit = new CancellationTokenSource(timeout, TimeProvider.System);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        return (await TopicEnd.ReadAsync(client, topic, either.Token).ConfigureAwait(false)).Message;
    }

    public async ValueTask DisposeAsync()
    {
        await sender.DisposeAsync().ConfigureAwait(false);
        await client.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>The client cannot ask whether deduplication is on, so the first message is sent twice. A service that drops the second one
    /// acknowledges it with the entry id -1.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the service stored both.</exception>
    private async Task PublishTwiceAsync(OutgoingMessage message, CancellationToken cancellationToken)
    {
        var sequence = Next(message);
        var first = await sender.Send(Metadata(message, sequence), message.Content.Body, cancellationToken).ConfigureAwait(false);
        var second = await sender.Send(Metadata(message, sequence), message.Content.Body, cancellationToken).ConfigureAwait(false);
        if (second.EntryId != MessageId.Earliest.EntryId && (second.LedgerId, second.EntryId) != (first.LedgerId, first.EntryId))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The topic '{topic}' has no deduplication, so a lost connection would publish events twice. Enable it with " +
                $"'pulsar-admin namespaces set-deduplication TENANT/NAMESPACE --enable', then retry. This check has left message " +
                $"{message.Id} in the topic twice.");
        _isChecked = true;
    }

    private bool IsTooLarge(OutgoingMessage message) =>
        message.Content.Body.Length + message.Headers.Sum(h => h.Key.Length + h.Value.Length) + Framing > maxBytes;

    private static MessageMetadata Metadata(OutgoingMessage message, ulong sequence)
    {
        var metadata = new MessageMetadata { Key = message.Content.Key, SequenceId = sequence };
        foreach (var (name, value) in message.Headers)
            metadata[name] = value;
        return metadata;
    }

    /// <summary>Follows the journal's offset, with room for the events of one record. Pulsar drops a message whose id does not
    /// rise.</summary>
    private ulong Next(OutgoingMessage message) =>
        _sequence = Math.Max(_sequence + 1, (ulong)message.Recorded.Position.Offset.Value << OffsetShift);
}
