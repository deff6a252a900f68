using Daybook.Reactions;

namespace Daybook.Testing.Scenarios;

/// <summary>Counts the attempts of the reactions in a scenario, and stops those that feed themselves. Safe for many threads.</summary>
/// <param name="head">Gets the end of the journal.</param>
internal sealed class Deliveries(Func<JournalOffset> head)
{
    /// <summary>A round handles the events that the previous one has caused.</summary>
    public const int MostRounds = 1000;

    private readonly Lock _lock = new();
    private readonly Dictionary<IdempotencyId, int> _succeeded = [];
    private JournalOffset _roundEnd;
    private int _roundsLeft = int.MaxValue;

    /// <summary>The number of attempts for the event that needed most.</summary>
    public int MostAttempts { get; private set; }

    public bool IsEndless => _roundsLeft < 0;

    public void RestartRounds()
    {
        lock (_lock)
            _roundsLeft = MostRounds;
    }

    /// <returns>False if the reaction must not be called, because there have been too many rounds.</returns>
    public bool TryBegin(ReactionContext context)
    {
        lock (_lock)
        {
            if (context.Recorded.Position.Offset >= _roundEnd)
                (_roundEnd, _roundsLeft) = (head(), _roundsLeft - 1);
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
