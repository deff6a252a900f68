using System.Buffers.Binary;
using DotPulsar.Internal.PulsarApi;

namespace Daybook.Messaging.Tests.Pulsar;

/// <summary>The messages of a topic, and the producer that may add to them. Comments name the files of apache/pulsar that it follows.
/// </summary>
internal sealed class FakeTopic(FakePulsar service, int partition)
{
    private const int MetadataAt = 10;

    private readonly List<byte[]> _messages = [];
    private readonly HashSet<(FakeConnection, ulong)> _known = [];
    private readonly Dictionary<string, ulong> _sequences = [];
    private (FakeConnection, ulong) _owner;
    private string _name = "";
    private ulong _epoch;
    private int _deleted;

    /// <summary>ServerCnx.java: an empty topic has the id -1, with the number of its partition.</summary>
    internal MessageIdData LastId => _messages.Count > _deleted ? Id(_messages.Count - 1) : None;

    /// <summary>All that it has ever stored, as a subscription gets it.</summary>
    internal IEnumerable<(Dictionary<string, string> Headers, byte[] Body)> Messages => _messages.Select(Parse);

    private MessageIdData None => new() { LedgerId = ulong.MaxValue, EntryId = ulong.MaxValue, Partition = partition };

    internal bool Knows(FakeConnection connection, ulong producer) => _known.Contains((connection, producer));

    /// <summary>MessageDeduplication.java: the highest sequence id of each producer name outlives the messages.</summary>
    internal void DeleteConsumed(int count) => _deleted = Math.Min(count, _messages.Count);

    /// <summary>AbstractTopic.java: a producer that fences takes the topic; one that comes back must still have it.</summary>
    internal BaseCommand Claim(FakeConnection from, CommandProducer producer)
    {
        var isFencing = producer.ProducerAccessMode == ProducerAccessMode.ExclusiveWithFencing;
        if ((!isFencing && producer.TopicEpoch < _epoch ? ServerError.ProducerFenced : service.RefuseProducer()) is { } error)
            return new() { Type = BaseCommand.Types.Type.Error,
                Error = new() { RequestId = producer.RequestId, Error = error, Message = $"{error}" } };
        if (isFencing)
            _epoch++;
        _owner = (from, producer.ProducerId);
        _name = producer.ProducerName;
        _known.Add(_owner);
        return new()
        {
            Type = BaseCommand.Types.Type.ProducerSuccess,
            ProducerSuccess = new() { RequestId = producer.RequestId, ProducerName = _name, TopicEpoch = _epoch, ProducerReady = true },
        };
    }

    /// <summary>PersistentTopic.java (size) and Producer.java (checksum) refuse one message, and the producer stays connected.</summary>
    internal BaseCommand Append(FakeConnection from, CommandSend send, byte[] message)
    {
        var refusal = _owner != (from, send.ProducerId) ? ServerError.ProducerFenced
            : message.Length > service.TopicMaxMessageBytes ? ServerError.NotAllowedError
            : service.RefuseMessage(Parse(message).Headers);
        if (refusal is { } error)
            return new()
            {
                Type = BaseCommand.Types.Type.SendError,
                SendError = new() { ProducerId = send.ProducerId, SequenceId = send.SequenceId, Error = error, Message = $"{error}" },
            };
        var isStored = !service.Deduplicates || !_sequences.TryGetValue(_name, out var last) || send.SequenceId > last;
        if (isStored)
        {
            _sequences[_name] = send.SequenceId;
            _messages.Add(message);
        }
        return new()
        {
            Type = BaseCommand.Types.Type.SendReceipt,
            SendReceipt = new() { ProducerId = send.ProducerId, SequenceId = send.SequenceId, MessageId = isStored ? LastId : None },
        };
    }

    /// <summary>Sends all messages from a start on; a start within a batch counts.</summary>
    internal void SendTo(FakeConnection to, ulong reader, MessageIdData start)
    {
        for (var at = _deleted; at < _messages.Count; at++)
        {
            var id = Id(at);
            var order = ((long)id.LedgerId, (long)id.EntryId).CompareTo(((long)start.LedgerId, (long)start.EntryId));
            if (order > 0 || (order == 0 && start.BatchIndex >= 0))
                to.Send(new() { Type = BaseCommand.Types.Type.Message, Message = new() { ConsumerId = reader, MessageId = id } },
                    _messages[at]);
        }
    }

    private static (Dictionary<string, string> Headers, byte[] Body) Parse(byte[] message)
    {
        var size = BinaryPrimitives.ReadInt32BigEndian(message.AsSpan(MetadataAt - 4));
        var properties = MessageMetadata.Parser.ParseFrom(message, MetadataAt, size).Properties;
        return (properties.ToDictionary(each => each.Key, each => each.Value), message[(MetadataAt + size)..]);
    }

    /// <summary>ManagedLedgerImpl.java: entry ids start again in each ledger.</summary>
    private MessageIdData Id(int index) =>
        new() { LedgerId = (ulong)(1 + index / service.EntriesPerLedger), EntryId = (ulong)(index % service.EntriesPerLedger) };
}
