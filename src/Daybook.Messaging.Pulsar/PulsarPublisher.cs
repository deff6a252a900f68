using System.Buffers;
using System.Text;
using DotPulsar;
using DotPulsar.Abstractions;
using DotPulsar.Extensions;

namespace Daybook.Messaging.Pulsar;

/// <summary>
/// Publishes to one topic, in windows of messages that are sent without waiting for receipts. Pulsar refuses a message that is too large
/// for the topic, and stores those behind it. So a message is sent alone if it is larger than any that Pulsar has acknowledged. The next
/// publisher finds a gap of any other cause through <see cref="WindowPlace"/>.
/// </summary>
internal sealed class PulsarPublisher(
    IPulsarClient client, IProducer<ReadOnlySequence<byte>> sender, IMessage? end, int maxBytes, TimeSpan timeout)
    : IReadablePublisher, IPipeliningPublisher
{
    internal const int MaxPending = 1000;
    private const int OffsetShift = 20;
    private const int Framing = 768;
    private const int HeaderFraming = 6;

    private readonly string _topic = sender.Topic;
    private ulong _sequence = end?.SequenceId ?? 0;
    private MessageId? _acknowledged;
    private int _largest = -1;

    public LastMessage? Last { get; } = end is null ? null : TopicEnd.Describe(end, sender.Topic);

    public required IReadOnlyList<LogGap> Gaps { get; init; }

    public OutgoingMessage? Confirmed { get; private set; }

    /// <summary>Makes the next claim use a new producer name.</summary>
    public required Action Rename { get; init; }

    public async ValueTask PublishAsync(IReadOnlyList<OutgoingMessage> messages, CancellationToken cancellationToken = default)
    {
        var sizes = messages.Select(SizeOf).ToArray();
        if (Array.FindIndex(sizes, size => size + Framing > maxBytes) is >= 0 and var large)
            throw new MessageRefusedException(messages[large],
                $"The message has {messages[large].Content.Body.Length:N0} bytes excluding headers; Pulsar allows {maxBytes:N0} " +
                "including headers (maxMessageSize).");
        for (var at = 0; at < messages.Count;)
        {
            var count = Math.Max(1, sizes.Skip(at).Take(MaxPending).TakeWhile(size => size <= _largest).Count());
            await PublishWindowAsync([.. messages.Skip(at).Take(count)], cancellationToken).ConfigureAwait(false);
            _largest = Math.Max(_largest, sizes[at]);
            at += count;
        }
    }

    public async ValueTask<LastMessage?> ReadLastAsync(CancellationToken cancellationToken = default)
    {
        using var limit = new CancellationTokenSource(timeout, TimeProvider.System);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        return await TopicEnd.ReadAsync(client, _topic, either.Token).ConfigureAwait(false) is { } last
            ? TopicEnd.Describe(last, _topic)
            : null;
    }

    public async ValueTask DisposeAsync()
    {
        await sender.DisposeAsync().ConfigureAwait(false);
        await client.DisposeAsync().ConfigureAwait(false);
    }

    private static int SizeOf(OutgoingMessage message)
    {
        var size = message.Content.Body.Length + Encoding.UTF8.GetByteCount(message.Content.Key ?? "");
        for (var i = 0; i < message.Headers.Count; i++)
            size += message.Headers[i].Key.Length + Encoding.UTF8.GetByteCount(message.Headers[i].Value) + HeaderFraming;
        return size;
    }

    /// <summary>Leaves room for the events of one record. No id is 0, which the client would replace.</summary>
    private static ulong FirstIdOf(JournalOffset offset) => Math.Max(1, (ulong)offset.Value << OffsetShift);

    /// <summary>Pulsar acknowledges a message that it drops as a duplicate with the entry id -1.</summary>
    private static bool IsDropped(MessageId receipt) => receipt.EntryId == MessageId.Earliest.EntryId;

    private async Task PublishWindowAsync(OutgoingMessage[] window, CancellationToken cancellationToken)
    {
        try
        {
            _acknowledged = _acknowledged is { } before
                ? await SendAfterAsync(before, window, cancellationToken).ConfigureAwait(false)
                : await SendFirstAsync(window[0], cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error) when (error is not DaybookException && !cancellationToken.IsCancellationRequested)
        {
            var cause = await PulsarErrors.FaultOfAsync(sender).ConfigureAwait(false) ?? error;
            if (!PulsarErrors.IsRefusal(cause))
                throw PulsarErrors.Meaning(cause, _topic) ?? cause;
            var reason = cause.GetBaseException().Message.TrimEnd('.');
            // A refusal can overtake the receipts of earlier messages. The next claim sends its first message alone.
            throw window is [var only]
                ? new MessageRefusedException(only,
                    $"Pulsar refused the message, which has {only.Content.Body.Length:N0} bytes excluding headers: {reason}. Check the " +
                    "maximum message size of the topic and the service.", cause)
                : new DaybookException(ErrorCode.Unavailable, $"Pulsar refused a message for topic '{_topic}': {reason}.", cause);
        }
    }

    private async Task<MessageId> SendAfterAsync(MessageId before, OutgoingMessage[] window, CancellationToken cancellationToken)
    {
        var sent = new Task<MessageId>[window.Length];
        for (var i = 0; i < window.Length; i++)
            sent[i] = SendAsync(window[i], Next(window[i]), new WindowPlace(before.LedgerId, before.EntryId, i + 1), cancellationToken);
        try
        {
            var receipts = await WaitAsync(sent, cancellationToken).ConfigureAwait(false);
            return Array.Exists(receipts, IsDropped) ? throw Dropped() : receipts[^1];
        }
        finally
        {
            for (var i = 0; i < sent.Length && sent[i].IsCompletedSuccessfully && !IsDropped(await sent[i].ConfigureAwait(false)); i++)
                Confirmed = window[i];
        }
    }

    /// <summary>The client cannot ask whether deduplication is on, so the first message is sent twice. If Pulsar stores the first copy, it
    /// has no higher sequence id for this producer name.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the service stored both.</exception>
    private async Task<MessageId> SendFirstAsync(OutgoingMessage message, CancellationToken cancellationToken)
    {
        var sequence = Next(message);
        var disconnected = sender.State.OnStateChangeFrom(ProducerState.Connected, cancellationToken).AsTask();
        var first = await SendCopyAsync().ConfigureAwait(false);
        if (IsDropped(first))
        {
            if (await ReadLastAsync(cancellationToken).ConfigureAwait(false) != Last)
                throw Dropped();
            // An unchanged last message proves that this one is new. An empty topic does not, and the client resends when it reconnects.
            if (Last is null && (!message.IsFirstAttempt || disconnected.IsCompleted))
                throw new MessageRefusedException(message,
                    $"Pulsar dropped the message as a duplicate, and topic '{_topic}' has no messages left to show whether it was " +
                    "stored. If consumers have the event, skip it. Otherwise keep the outlet's name and give it a new topic. A " +
                    "retention policy prevents this.");
            Rename();
            throw Dropped();
        }
        Confirmed = message;
        var copy = await SendCopyAsync().ConfigureAwait(false);
        if (!IsDropped(copy) && (copy.LedgerId, copy.EntryId) != (first.LedgerId, first.EntryId))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The topic '{_topic}' has no deduplication, so a lost connection would publish events twice. Enable it with " +
                $"'pulsar-admin namespaces set-deduplication TENANT/NAMESPACE --enable', then retry. This check has left message " +
                $"{message.Id} in the topic twice.");
        return first;

        Task<MessageId> SendCopyAsync() =>
            SendAsync(message, sequence, place: default, cancellationToken).WaitAsync(timeout, TimeProvider.System, cancellationToken);
    }

    /// <summary>A resent message is dropped if it was stored, but also if only a later one was. The next claim finds out which.</summary>
    private DaybookException Dropped() => new(ErrorCode.Unavailable,
        $"Pulsar dropped a message for topic '{_topic}' as a duplicate. The outlet checks what the topic has, and continues.");

    /// <summary>Waits for as long as receipts arrive.</summary>
    private async Task<MessageId[]> WaitAsync(Task<MessageId>[] sent, CancellationToken cancellationToken)
    {
        var all = Task.WhenAll(sent);
        for (var received = 0; ;)
        {
            try
            {
                return await all.WaitAsync(timeout, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            }
            catch (TimeoutException) when (sent.Count(each => each.IsCompletedSuccessfully) is var count && count > received)
            {
                received = count;
            }
        }
    }

    private Task<MessageId> SendAsync(OutgoingMessage message, ulong sequence, WindowPlace place, CancellationToken cancellationToken)
    {
        var metadata = new MessageMetadata { Key = message.Content.Key, SequenceId = sequence, [WindowPlace.Header] = place.ToString() };
        foreach (var (name, value) in message.Headers)
            metadata[name] = value;
        return sender.Send(metadata, message.Content.Body, cancellationToken).AsTask();
    }

    /// <summary>Follows the event's place in the journal, so that it gets the same id again when the topic is empty. Pulsar drops a message
    /// whose id does not rise.</summary>
    private ulong Next(OutgoingMessage message) =>
        _sequence = Math.Max(_sequence + 1, FirstIdOf(message.Recorded.Position.Offset) + (ulong)message.Rank);
}
