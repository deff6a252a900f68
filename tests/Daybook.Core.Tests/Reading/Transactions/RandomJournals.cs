using Daybook.Core.Log;

namespace Daybook.Core.Tests.Reading;

/// <summary>Journals as owners write them: interleaved batches on locked streams, of which a prefix commits.</summary>
internal sealed class RandomJournals
{
    public const int Partitions = 3;
    private const int Streams = 9;

    private readonly Random _random;
    private readonly long[] _versions = new long[Streams];
    private readonly bool[] _isLocked = new bool[Streams];
    private long _number;

    public RandomJournals(int seed, int turns)
    {
        _random = new Random(seed);
        var running = new List<IEnumerator<bool>>();
        for (var turn = 0; turn < turns || running.Count > 0; turn++)
        {
            if (turn < turns && _random.Next(3) == 0)
                running.Add(Batch().GetEnumerator());
            else if (running.Count > 0 && _random.Next(running.Count) is var next && !running[next].MoveNext())
                running.RemoveAt(next);
        }
    }

    public List<JournalStep>[] Journals { get; private set; } = Empty();

    /// <summary>How many events each committed command has.</summary>
    public Dictionary<CommandId, int> Committed { get; } = [];

    public JournalExtent[] Extents => [.. Journals.Select(journal => new JournalExtent(
        default, new(journal.Count), new(IsCopied ? journal.Count : 0), Guid.Empty, BeganWithoutEvents: false))];

    private bool IsCopied { get; set; }

    /// <summary>Places the committed events as re-partitioning does: each journal in its order, but the journals in any.</summary>
    public void Repartition()
    {
        var (sources, prepared) = (Array.ConvertAll(Journals, steps => new Queue<JournalStep>(steps)), Journals.SelectMany(steps => steps)
            .Where(step => step.Kind == TransactionStep.Prepared).ToDictionary(step => (step.Position.Partition, step.Transaction)));
        (Journals, IsCopied) = (Empty(), true);
        while (Array.FindAll(sources, source => source.Count > 0) is { Length: > 0 } left)
        {
            var step = left[_random.Next(left.Length)].Dequeue();
            if (step.Kind is TransactionStep.Prepared or TransactionStep.Aborted)
                continue;
            var stored = step.Kind == TransactionStep.Committed ? prepared[(step.Position.Partition, step.Transaction)] : step;
            foreach (var part in stored.Events.GroupBy(e => IndexOf(e.Stream) * Partitions / Streams))
            {
                Write(part.Key, stored == step ? TransactionStep.Decided : TransactionStep.Prepared, step.Transaction, [.. part]);
                if (stored != step)
                    Write(part.Key, TransactionStep.Committed, step.Transaction, []);
            }
        }
    }

    /// <summary>Takes the decisions out of their transactions, as a second re-partitioning by 0.1.0 did. A third gave them new ids.
    /// Another journal may still have the decision, without events.</summary>
    public void DetachDecisions()
    {
        var prepared = Journals.SelectMany(steps => steps).Where(step => step.Kind == TransactionStep.Prepared)
            .Select(step => step.Transaction).ToHashSet();
        foreach (var journal in Journals)
        {
            foreach (var (index, step) in journal.Index()
                .Where(each => each.Item.Kind == TransactionStep.Decided && prepared.Contains(each.Item.Transaction)).ToList())
            {
                journal[index] = _random.Next(2) == 0
                    ? step with { Kind = TransactionStep.None, Transaction = default }
                    : step with { Transaction = step.Transaction with { CoordinatorEpoch = new(2) } };
                if (_random.Next(2) == 0)
                    Write(_random.Next(Partitions), TransactionStep.Decided, step.Transaction, []);
            }
        }
    }

    private static List<JournalStep>[] Empty() => [.. Enumerable.Range(0, Partitions).Select(_ => new List<JournalStep>())];

    private static int IndexOf(StreamId stream) => stream.Value[^1] - '0';

    private IEnumerable<bool> Batch()
    {
        var streams = Enumerable.Range(0, 3).Select(_ => _random.Next(Streams)).Distinct().ToArray();
        if (streams.Any(stream => _isLocked[stream]))
            yield break;
        Array.ForEach(streams, stream => _isLocked[stream] = true);
        var coordinator = streams[0] % Partitions;
        var members = Enumerable.Range(0, _random.Next(1, 4)).Select(rank => Member(coordinator, streams, rank)).ToArray();
        var participants = streams.Select(stream => stream % Partitions).Where(partition => partition != coordinator).Distinct().ToArray();
        foreach (var (partition, (id, events)) in participants.SelectMany(partition => members.Select(member => (partition, member))))
            yield return Write(partition, TransactionStep.Prepared, id, [.. events[partition]]);
        var prefix = _random.Next(3) == 0 ? _random.Next(members.Length) : members.Length;
        foreach (var (id, events) in members[..prefix])
        {
            Committed.Add(events[coordinator].First().Metadata.CommandId, streams.Length);
            yield return Write(coordinator, participants is [] ? TransactionStep.None : TransactionStep.Decided, id,
                [.. events[coordinator]], participants);
        }
        Array.ForEach(streams, stream => _versions[stream] += prefix);
        foreach (var partition in participants.Prepend(coordinator))
        {
            for (var rank = 0; rank < members.Length && partition != coordinator; rank++)
                yield return Write(partition, rank < prefix ? TransactionStep.Committed : TransactionStep.Aborted, members[rank].Id, []);
            Array.ForEach(Array.FindAll(streams, stream => stream % Partitions == partition), stream => _isLocked[stream] = false);
        }
    }

    private (TransactionId Id, ILookup<int, RecordedEvent> Events) Member(int coordinator, int[] streams, int rank)
    {
        var metadata = new EventMetadata { CommandId = new CommandId(new Guid((int)++_number, 0, 0, new byte[8])), Time = default };
        return (new TransactionId(new PartitionId(coordinator), new Epoch(1), _number), streams.ToLookup(
            stream => stream % Partitions,
            stream => new RecordedEvent(new($"s/{stream}"), new(_versions[stream] + rank + 1), default, "e", default, metadata)));
    }

    private bool Write(int partition, TransactionStep kind, TransactionId id, RecordedEvent[] events, int[]? participants = null)
    {
        var position = new Position(new PartitionId(partition), new JournalOffset(Journals[partition].Count));
        Journals[partition].Add(new JournalStep(position, kind, id)
        {
            Events = events,
            Participants = Array.ConvertAll(participants ?? [], participant => new PartitionId(participant)),
            Time = DateTimeOffset.UnixEpoch.AddSeconds(id.Number),
        });
        return true;
    }
}
