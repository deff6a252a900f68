using System.Runtime.InteropServices;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// Decides which commands go together. A command whose streams are not contended runs at once, as a batch of one. Any other would wait
/// anyway, so it queues behind a running batch. When that batch ends or stalls, its whole queue starts, so no command starves.
/// </summary>
/// <remarks>Commands that need a silent partition have their own queues and batches, so that they do not hold up the rest.</remarks>
internal sealed class BatchScheduler(PartitionContext context)
{
    private readonly Contention _running = new(context.Limits.BatchThreshold);
    private readonly Contention _stalled = new(context.Limits.BatchThreshold);
    private readonly HashSet<PartitionId> _silent = [];
    private readonly Queue<Queue<BatchMember>> _ready = [];
    private readonly Dictionary<string, Queue<BatchMember>> _gathered = [];
    private readonly List<BatchMember> _members = [];
    private readonly Dictionary<string, Target> _streams = [];

    /// <summary>How many commands are queued behind batches.</summary>
    public int Queued { get; private set; }

    /// <summary>Whether <see cref="TakeNext"/> has a batch.</summary>
    public bool HasReady => _ready.Count > 0;

    /// <summary>Whether commands wait for <see cref="StartGathered"/>.</summary>
    public bool HasGathered => _gathered.Count > 0;

    /// <returns>False if the command should run at once.</returns>
    public bool TryQueue(BatchMember member)
    {
        if (ContentionOf(member).Ahead(member) is not { } ahead)
            return TryGather(member);
        (ahead.Queue ??= []).Enqueue(member);
        Queued++;
        return true;
    }

    /// <summary>Starts the wide commands of this turn. Those with the same first stream share a batch.</summary>
    public void StartGathered()
    {
        foreach (var (_, group) in _gathered)
            _ready.Enqueue(group);
        _gathered.Clear();
    }

    /// <summary>Has commands run as soon as possible, in as few batches as the limits allow.</summary>
    public void Schedule(IEnumerable<BatchMember> members)
    {
        var group = new Queue<BatchMember>(members);
        foreach (var member in group.Where(static member => member.Request is not null))
            member.Request.BeginAttempt();
        if (group.Count > 0)
            _ready.Enqueue(group);
    }

    /// <summary>Takes the next command if it was withdrawn, so that it takes no place in a batch.</summary>
    public BatchMember? TakeWithdrawn()
    {
        var group = _ready.Peek();
        if (!group.Peek().IsWithdrawn)
            return null;
        if (group.Count == 1)
            _ready.Dequeue();
        return group.Dequeue();
    }

    /// <summary>Takes the members of the next batch. They are valid until the next call.</summary>
    /// <param name="streams">All that they name, each once.</param>
    public ReadOnlySpan<BatchMember> TakeNext(out Target[] streams)
    {
        _members.Clear();
        var group = _ready.Peek();
        while (group.TryPeek(out var member) && (_members.Count == 0 || Fits(member.Wanted)))
        {
            _members.Add(group.Dequeue());
            foreach (var target in member.Wanted)
                _streams.TryAdd(target.Stream.Value, target);
        }
        if (group.Count == 0)
            _ready.Dequeue();
        streams = [.. _streams.Values];
        _streams.Clear();
        return CollectionsMarshal.AsSpan(_members);
    }

    /// <summary>Lets later commands queue behind a batch.</summary>
    public void Began(TransactionBatch batch)
    {
        batch.CountedIn = ContentionOf(batch.Members[0]);
        batch.CountedIn.Add(batch);
    }

    /// <summary>Starts the commands that are queued behind a batch.</summary>
    public void Ended(TransactionBatch batch)
    {
        var queue = batch.Queue;
        batch.CountedIn?.Remove(batch);
        (batch.CountedIn, batch.Queue) = (null, null);
        if (queue is null)
            return;
        Queued -= queue.Count;
        if (_silent.Count == 0)
        {
            _ready.Enqueue(queue);
            return;
        }
        foreach (var group in queue.GroupBy(ContentionOf))
            Schedule(group);
    }

    /// <summary>A batch has waited too long for a partition. Its queue does not wait with it.</summary>
    public void Stalled(TransactionBatch batch, PartitionId partition)
    {
        if (partition != context.Id)
            _silent.Add(partition);
        Ended(batch);
    }

    /// <summary>A partition has responded.</summary>
    public void Heard(PartitionId partition) => _silent.Remove(partition);

    /// <summary>Messages leave at the end of a turn, so waiting for it costs a command nothing.</summary>
    private bool TryGather(BatchMember member)
    {
        if (!member.IsWide || _silent.Count > 0)
            return false;
        (CollectionsMarshal.GetValueRefOrAddDefault(_gathered, member.Wanted[0].Stream.Value, out _) ??= []).Enqueue(member);
        return true;
    }

    private Contention ContentionOf(BatchMember member) => _silent.Count > 0 && NeedsSilent(member) ? _stalled : _running;

    private bool NeedsSilent(BatchMember member) => member.Wanted.Any(target => _silent.Contains(context.Map.Of(target.Stream)));

    /// <summary>While handlers are replaced, two commands may fold one stream with different models. They cannot share its state.</summary>
    private bool Fits(Target[] targets)
    {
        var streams = _streams.Count;
        foreach (var target in targets)
        {
            if (!_streams.TryGetValue(target.Stream.Value, out var known))
                streams++;
            else if (known.Model != target.Model)
                return false;
        }
        return _members.Count < context.Limits.MaxBatchCommands && streams <= context.Limits.MaxBatchStreams;
    }
}
