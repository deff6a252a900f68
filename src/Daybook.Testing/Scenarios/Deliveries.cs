using Daybook.Reactions;

namespace Daybook.Testing.Scenarios;

/// <summary>Counts the attempts of the reactions in a scenario, and stops those that feed themselves. Safe for many threads.</summary>
/// <param name="head">Gets the end of a journal.</param>
internal sealed class Deliveries(Func<PartitionId, JournalOffset> head)
{
    /// <summary>A round handles the events that the previous one has caused.</summary>
    public const int MostRounds = 1000;

    private readonly Lock _lock = new();
    private readonly Dictionary<IdempotencyId, int> _succeeded = [];
    private readonly Dictionary<PartitionId, JournalOffset> _roundEnds = [];
    private readonly Dictionary<CommandId, int> _depths = [];
    private int _roundsLeft = int.MaxValue;

    /// <summary>The number of attempts for the event that needed most.</summary>
    public int MostAttempts { get; private set; }

    public bool IsEndless => _roundsLeft < 0;

    public void RestartRounds()
    {
        lock (_lock)
        {
            _roundsLeft = MostRounds;
            _depths.Clear();
        }
    }

    /// <summary>Notes a reaction's command. Its events may overtake others, so their round follows from their cause.</summary>
    public void Sends(ReactionContext context, CommandId id)
    {
        lock (_lock)
            _depths[id] = _depths.GetValueOrDefault(context.Recorded.Metadata.CommandId) + 1;
    }

    /// <returns>False if the reaction must not be called, because there have been too many rounds.</returns>
    public bool TryBegin(ReactionContext context)
    {
        lock (_lock)
        {
            var (partition, offset) = context.Recorded.Position;
            if (_depths.TryGetValue(context.Recorded.Metadata.CommandId, out var depth))
                _roundsLeft = depth < MostRounds ? _roundsLeft : -1;
            else if (offset >= _roundEnds.GetValueOrDefault(partition))
                (_roundEnds[partition], _roundsLeft) = (head(partition), _roundsLeft - 1);
            MostAttempts = Math.Max(MostAttempts, context.Attempt);
            return !IsEndless;
        }
    }

    public void Succeeded(ReactionContext context)
    {
        lock (_lock)
            _succeeded[context.Id] = context.Attempt;
    }

    /// <summary>The attempt in which a reaction has handled an event; null if it has not.</summary>
    public int? SuccessfulAttempt(IdempotencyId id)
    {
        lock (_lock)
            return _succeeded.TryGetValue(id, out var attempt) ? attempt : null;
    }
}
