using System.Buffers;
using DotPulsar;
using DotPulsar.Abstractions;
using DotPulsar.Extensions;

namespace Daybook.Messaging.Pulsar;

/// <summary>Reads the last messages of a topic.</summary>
internal static class TopicEnd
{
    /// <summary>The last message; null when there is none.</summary>
    internal static async ValueTask<IMessage?> ReadAsync(IPulsarClient client, string topic, CancellationToken cancellationToken)
    {
        MessageId end;
        await using (var probe = client.NewReader().Topic(topic).StartMessageId(MessageId.Latest).Create())
            end = (await probe.GetLastMessageIds(cancellationToken).ConfigureAwait(false)).Single();
        if (end.EntryId == MessageId.Earliest.EntryId)
            return null;
        await using var reader = ReaderAt(client, topic, end.LedgerId, end.EntryId, end.Partition);
        return await reader.Receive(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Finds the messages that are missing from the last one's window. It reads only if their ids are not consecutive, which also
    /// happens when Pulsar begins a new ledger.</summary>
    internal static async ValueTask<IReadOnlyList<LogGap>> FindGapsAsync(
        IPulsarClient client, string topic, IMessage? end, Action noteProgress, CancellationToken cancellationToken)
    {
        if (end is null || (WindowPlace.Of(end) is var window && window.IsGapless(end.MessageId)))
            return [];
        var gaps = new List<LogGap>();
        await using var reader = ReaderAt(client, topic, window.Ledger, window.Entry, end.MessageId.Partition);
        IMessage before = await reader.Receive(cancellationToken).ConfigureAwait(false);
        if (IndexOf(before) > 0 && !WindowPlace.Of(before).IsGapless(before.MessageId)) // the window's start was deleted
            gaps.Add(new LogGap(Before: null, Describe(before, topic)));
        while (PositionOf(before).CompareTo(PositionOf(end)) < 0)
        {
            noteProgress();
            var next = await reader.Receive(cancellationToken).ConfigureAwait(false);
            if (IndexOf(next) > IndexOf(before) + 1)
                gaps.Add(new LogGap(Describe(before, topic), Describe(next, topic)));
            before = next;
        }
        return gaps;

        int IndexOf(IMessage message) => PositionOf(message) == (window.Ledger, window.Entry) ? 0 : WindowPlace.Of(message).Index;
    }

    internal static LastMessage Describe(IMessage message, string topic) =>
        LastMessage.Read($"topic '{topic}'", name => message.Properties.GetValueOrDefault(name));

    private static (ulong Ledger, ulong Entry) PositionOf(IMessage message) => (message.MessageId.LedgerId, message.MessageId.EntryId);

    /// <summary>A service begins behind a message that has no index in a batch, and with one that has.</summary>
    private static IReader<ReadOnlySequence<byte>> ReaderAt(IPulsarClient client, string topic, ulong ledger, ulong entry, int partition) =>
        client.NewReader().Topic(topic).StartMessageId(new MessageId(ledger, entry, partition, batchIndex: 0)).Create();
}
