using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook.Testing.Scenarios;

/// <summary>
/// Holds the reactions of a scenario before each event and after each command, and lets one continue when nothing else can. It only delays
/// what the engine delivers, so every order that it chooses can happen in production. Safe for many threads.
/// </summary>
/// <param name="scheduler">Continues them.</param>
/// <param name="random">Chooses among them. Without it the latest event goes first, so effects overtake what follows their cause.</param>
internal sealed class DeliveryOrder(ScenarioScheduler scheduler, Random? random)
{
    private readonly Lock _lock = new();
    private readonly List<(Delivery Delivery, bool IsStart, Promise<bool> Turn)> _held = [];
    private bool _isHolding;
    private long _released;

    /// <summary>How many were released so far; null while one is held.</summary>
    public long? Released
    {
        get
        {
            lock (_lock)
                return _held.Count == 0 ? _released : null;
        }
    }

    /// <summary>The first event that went before an earlier one of the same reaction, as a sentence.</summary>
    public string? Overtaking { get; private set; }

    public void Begin()
    {
        lock (_lock)
            _isHolding = true;
    }

    /// <summary>Releases all, and holds no more.</summary>
    public void End()
    {
        lock (_lock)
        {
            for (_isHolding = false; _held.Count > 0;)
                Release(0);
        }
    }

    public Task WaitAsync(Delivery delivery, bool isStart)
    {
        lock (_lock)
        {
            if (!_isHolding)
                return Task.CompletedTask;
            _held.Add((delivery, isStart, new Promise<bool>(scheduler)));
            scheduler.Hold(delivery, 1);
            return _held[^1].Turn.Task;
        }
    }

    /// <returns>False if none is held.</returns>
    public bool ReleaseOne()
    {
        lock (_lock)
        {
            var sorted = _held.Index().OrderBy(each => each.Item.IsStart).ThenBy(each => each.Item.Delivery.Place)
                .ThenBy(each => each.Item.Delivery.Context.Id.ToString(), StringComparer.Ordinal).ToList();
            if (sorted.Count == 0)
                return false;
            var (index, (next, _, _)) = sorted[random?.Next(sorted.Count) ?? (sorted.Count - 1)];
            if (_held.Find(each => each.Delivery.Reaction == next.Reaction && each.Delivery.Place.CompareTo(next.Place) < 0)
                is { Delivery: { } earlier })
                Overtaking ??= $"A reaction got {next} before it had finished {earlier}, as it can in production. If it needs the " +
                    "book's order, set InOrder = true in its [Reaction].";
            Release(index);
            return true;
        }
    }

    private void Release(int index)
    {
        var (delivery, _, turn) = _held[index];
        _held.RemoveAt(index);
        _released++;
        scheduler.Hold(delivery, -1);
        turn.TrySetResult(true);
    }
}

/// <summary>One attempt of a reaction in a scenario.</summary>
internal sealed class Delivery(IReaction reaction, ReactionContext context)
{
    /// <summary>The attempt whose code is running.</summary>
    public static AsyncLocal<Delivery?> Current { get; } = new();

    public IReaction Reaction => reaction;

    public ReactionContext Context => context;

    public (int Era, long Ticks, long Offset, int Rank) Place =>
        (Event.Sequence.Era, Event.Sequence.Ticks, Event.Position.Offset.Value, Event.Rank.Value);

    /// <summary>How many of its calls are held. The scheduler's lock guards it.</summary>
    public int Holds { get; set; }

    private RecordedEvent Event => context.Recorded;

    public override string ToString() => $"'{Event.Type}' of '{Event.Stream}'";
}
