using Daybook.Core.Common;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Transcripts;

namespace Daybook.Core.Tests.Exploring;

/// <summary>Numbers the distinct messages, and the queues of them, so that a state of the network is a few integers.</summary>
internal sealed class Messages
{
    /// <summary>The queue without messages.</summary>
    public const int None = 0;

    private readonly MessageCodec _codec = new(new CurrentModel(TranscriptBook.Model, new InjectedObjects(null)), () => Guid.Empty);
    private readonly List<Func<PartitionInput>> _inputs = [];
    private readonly Dictionary<string, int> _numbers = [];
    private readonly List<(int First, int Others)> _queues = [default];
    private readonly Dictionary<(int Queue, int Message), int> _longer = [];

    /// <summary>A new copy of a message, as its receiver decodes it.</summary>
    public PartitionInput this[int message] => _inputs[message]();

    public int NumberOf(TransactionMessage message)
    {
        using var encoder = new RecordEncoder(256);
        _codec.Write(encoder, message);
        var frame = encoder.WrittenSpan.ToArray();
        return NumberOf(Convert.ToBase64String(frame), () => _codec.Read(frame));
    }

    public int NumberOfPeerUp(PartitionId peer, Epoch epoch) => NumberOf($"{peer} {epoch}", () => new PeerUp(peer, epoch));

    public (int First, int Others) Split(int queue) => _queues[queue];

    public int Append(int queue, int message)
    {
        if (_longer.TryGetValue((queue, message), out var longer))
            return longer;
        var (first, others) = _queues[queue];
        var split = queue == None ? (message, None) : (first, Append(others, message));
        _queues.Add(split);
        return _longer[(queue, message)] = _queues.Count - 1;
    }

    private int NumberOf(string key, Func<PartitionInput> make)
    {
        if (_numbers.TryAdd(key, _inputs.Count))
            _inputs.Add(make);
        return _numbers[key];
    }
}
