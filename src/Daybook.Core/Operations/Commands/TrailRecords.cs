using Daybook.Core.Log;

namespace Daybook.Core.Operations;

/// <summary>Builds the trail of a command from the records that were read, and finds missing parts of its transactions.</summary>
internal sealed class TrailRecords
{
    private readonly ILookup<TransactionId, JournalStep> _transactions;
    private readonly List<JournalStep> _branches;

    /// <param name="id">The command.</param>
    /// <param name="origin">One of its records.</param>
    /// <param name="steps">The records of all partitions.</param>
    public TrailRecords(CommandId id, Position origin, IReadOnlyList<JournalStep> steps)
    {
        _transactions = steps.Where(step => step.Kind != TransactionStep.None).ToLookup(step => step.Transaction);
        var events = steps.Where(step => step.Events.Count > 0).SelectMany(Committed).ToList();
        Cause = events.Find(each => each.Metadata.CommandId == id)?.Metadata.CausationId;
        Commands = Order(id, events);
        var ids = Commands.Select(command => new CommandId(command.Id)).Append(id).ToHashSet();
        _branches = [.. steps.Where(step => step.Kind != TransactionStep.None
            && (step.Position == origin || step.Events.Any(each => ids.Contains(each.Metadata.CommandId))))];
    }

    /// <summary>What caused the command; null for nothing.</summary>
    public string? Cause { get; }

    /// <summary>The command and those that followed from it, each after its cause.</summary>
    public List<CausedCommand> Commands { get; }

    /// <summary>Whether events of one of their transactions have expired.</summary>
    public bool LacksEvents => _branches.Exists(branch => _transactions[branch.Transaction].Any(step => step.LacksEvents));

    /// <summary>The partitions in which a record of one of their transactions was not read yet. A decision may not exist at all.</summary>
    public IEnumerable<(PartitionId Partition, bool IsDecision)> Missing() =>
        _branches.Select(branch => branch.Transaction).Distinct().SelectMany(Missing).Distinct();

    private IEnumerable<(PartitionId, bool)> Missing(TransactionId transaction)
    {
        var steps = _transactions[transaction].ToList();
        if (steps.Find(step => step.Kind == TransactionStep.Decided) is not { } decision)
            return steps.Exists(step => step.Kind == TransactionStep.Aborted) ? [] : [(transaction.Coordinator, true)];
        return decision.Participants
            .Except(steps.Where(step => step.Kind == TransactionStep.Prepared).Select(step => step.Position.Partition))
            .Select(partition => (partition, false));
    }

    /// <summary>Prepared events count once their transaction is decided, and have the position of their commit.</summary>
    private IEnumerable<RecordedEvent> Committed(JournalStep step)
    {
        if (step.Kind != TransactionStep.Prepared)
            return step.Events;
        var steps = _transactions[step.Transaction];
        var commit = steps.Where(other => other.Kind == TransactionStep.Committed && other.Position.Partition == step.Position.Partition
            && other.Position.Offset > step.Position.Offset).MinBy(other => other.Position.Offset.Value);
        return commit is not null ? step.Events.Select(each => each with { Position = commit.Position })
            : steps.Any(other => other.Kind == TransactionStep.Decided) ? step.Events
            : [];
    }

    private static List<CausedCommand> Order(CommandId first, IEnumerable<RecordedEvent> events)
    {
        var commands = events.GroupBy(each => each.Metadata.CommandId).ToDictionary(group => group.Key,
            group => group.OrderBy(each => each.Metadata.Time)
            .ThenBy(each => each.Stream.Value, StringComparer.Ordinal).ThenBy(each => each.Version).ToList());
        var caused = commands.Where(command => command.Key != first).ToLookup(command => command.Value[0].Metadata.CausationId);
        var (ordered, seen) = (new List<CausedCommand>(), new HashSet<CommandId>());
        Add(first, 0);
        return ordered;

        void Add(CommandId id, int depth)
        {
            if (!seen.Add(id) || !commands.TryGetValue(id, out var its))
                return;
            ordered.Add(new CausedCommand(id.Value, depth, [.. its.Select(EventRow.Of)]));
            foreach (var next in caused[id.ToString()].OrderBy(command => command.Value[0].Metadata.Time))
                Add(next.Key, depth + 1);
        }
    }
}
