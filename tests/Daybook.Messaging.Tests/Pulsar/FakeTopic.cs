using DotPulsar.Internal.PulsarApi;

namespace Daybook.Messaging.Tests.Pulsar;

/// <summary>The messages of a topic, and the producer that may add to them.</summary>
internal sealed class FakeTopic(Func<bool> deduplicates)
{
    private readonly List<byte[]> _messages = [];
    private readonly HashSet<(FakeConnection, ulong)> _known = [];
    private readonly Dictionary<string, ulong> _sequences = [];
    private (FakeConnection, ulong) _owner;
    private string _name = "";
    private ulong _epoch;

    internal MessageIdData LastId => Id(_messages.Count - 1);

    internal bool Knows(FakeConnection connection, ulong producer) => _known.Contains((connection, producer));

    /// <summary>A producer that fences takes the topic; one that comes back must still have it.</summary>
    internal BaseCommand Claim(FakeConnection from, CommandProducer producer)
    {
        if (producer.ProducerAccessMode == ProducerAccessMode.ExclusiveWithFencing)
            _epoch++;
        else if (producer.TopicEpoch < _epoch)
            return new() { Type = BaseCommand.Types.Type.Error,
                Error = new() { RequestId = producer.RequestId, Error = ServerError.ProducerFenced, Message = "fenced" } };
        (_owner, _name) = ((from, producer.ProducerId), producer.ProducerName);
        _known.Add(_owner);
        return new()
        {
            Type = BaseCommand.Types.Type.ProducerSuccess,
            ProducerSuccess = new() { RequestId = producer.RequestId, ProducerName = _name, TopicEpoch = _epoch, ProducerReady = true },
        };
    }

    internal BaseCommand Append(FakeConnection from, CommandSend send, byte[] message)
    {
        if (_owner != (from, send.ProducerId))
            return new()
            {
                Type = BaseCommand.Types.Type.SendError,
                SendError = new() { ProducerId = send.ProducerId, SequenceId = send.SequenceId, Error = ServerError.ProducerFenced,
                    Message = "fenced" },
            };
        var isStored = !deduplicates() || !_sequences.TryGetValue(_name, out var last) || send.SequenceId > last;
        if (isStored)
        {
            _sequences[_name] = send.SequenceId;
            _messages.Add(message);
        }
        return new()
        {
            Type = BaseCommand.Types.Type.SendReceipt,
            SendReceipt = new()
            {
                ProducerId = send.ProducerId, SequenceId = send.SequenceId,
                MessageId = isStored ? LastId : new() { LedgerId = ulong.MaxValue, EntryId = ulong.MaxValue },
            },
        };
    }

    /// <summary>Sends all messages from a start on; a start within a batch counts.</summary>
    internal void SendTo(FakeConnection to, ulong reader, MessageIdData start)
    {
        var first = start.EntryId == ulong.MaxValue ? 0 : start.BatchIndex >= 0 ? (long)start.EntryId : (long)start.EntryId + 1;
        for (var at = first; at >= 0 && at < _messages.Count; at++)
            to.Send(new() { Type = BaseCommand.Types.Type.Message, Message = new() { ConsumerId = reader, MessageId = Id((int)at) } },
                _messages[(int)at]);
    }

    private static MessageIdData Id(int entry) => new() { LedgerId = 1, EntryId = (ulong)entry };
}
