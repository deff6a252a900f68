using Daybook.Core.Log;

namespace Daybook.Core.Tests.Exploring;

/// <summary>
/// The states of one partition, and the moves between them. A machine is deterministic, so each move runs once and is then looked up. A
/// machine cannot be copied either, so a state is reached again by repeating the moves since its takeover.
/// </summary>
internal sealed class PartitionGraph(Setting setting, int partition, Messages messages)
{
    /// <summary>That of the owner that gets the commands.</summary>
    public static readonly Epoch FirstEpoch = new(2);

    private readonly Dictionary<UInt128, LocalState> _states = [];
    private readonly StateHash _hash = new();

    public int Count => _states.Count;

    /// <summary>An owner that has opened its account and then got its commands.</summary>
    public Transition Start()
    {
        var opening = new ExploredOwner(setting, partition, new Epoch(1), []);
        opening.Submit(partition);
        return Run(TakeOver(FirstEpoch, [.. opening.Journal]).To, new Move(MoveKind.Submit));
    }

    public Transition Follow(LocalState from, Move move) =>
        from.Moves.TryGetValue(move, out var known) ? known : from.Moves[move] = Run(from, move);

    private Transition Run(LocalState from, Move move)
    {
        if (move.Kind == MoveKind.Crash)
        {
            var (state, sent) = TakeOver(from.Epoch.Next, from.Journal[..(from.Durable + move.Argument)]);
            var up = messages.NumberOfPeerUp(new PartitionId(partition), state.Epoch);
            return new(state, [.. Enumerable.Range(0, Setting.Partitions).Where(to => to != partition).Select(to => (to, up)), .. sent]);
        }
        var owner = Reach(from);
        owner.Sent.Clear();
        Apply(owner, move);
        return Note(owner, from.Epoch, (from, move));
    }

    private Transition TakeOver(Epoch epoch, JournalEntry[] journal) => Note(new(setting, partition, epoch, journal), epoch, origin: null);

    private ExploredOwner Reach(LocalState state)
    {
        if (state.Origin is not var (before, move))
            return new ExploredOwner(setting, partition, state.Epoch, state.Journal[..state.Durable]);
        var owner = Reach(before);
        Apply(owner, move);
        return owner;
    }

    private void Apply(ExploredOwner owner, Move move)
    {
        switch (move.Kind)
        {
            case MoveKind.Submit: owner.Submit(Setting.Arrivals[partition]); break;
            case MoveKind.Receive: owner.Turn(messages[move.Argument]); break;
            case MoveKind.Flush: owner.Flush(); break;
            default: owner.TimeOut(); break;
        }
    }

    private Transition Note(ExploredOwner owner, Epoch epoch, (LocalState, Move)? origin)
    {
        owner.Sent.ForEach(setting.Sabotage);
        (int, int)[] sent = [.. owner.Sent.Select(message => (message.To.Value, messages.NumberOf(message)))];
        owner.Sent.Clear();
        var hash = owner.HashWith(_hash);
        if (_states.TryGetValue(hash, out var state))
            return new Transition(state, sent);
        state = _states[hash] = new LocalState(_states.Count, epoch, [.. owner.Journal], owner.Durable, origin)
        {
            NeedsTicks = owner.NeedsTicks, OwesReplies = owner.OwesReplies, Timeouts = owner.Timeouts,
        };
        owner.ProbeRead();
        return new Transition(state, sent);
    }
}

internal enum MoveKind
{
    Submit,
    Receive,
    Flush,
    TimeOut,
    Crash,
}

/// <summary>Something that happens to one partition.</summary>
/// <param name="Kind">What it is.</param>
/// <param name="Argument">The number of the message that it receives, or how many entries in flight a crash keeps.</param>
internal readonly record struct Move(MoveKind Kind, int Argument = 0);

/// <summary>Where a move leads, and the messages that it sends.</summary>
internal sealed record Transition(LocalState To, (int To, int Message)[] Sent);

/// <summary>A state of one partition: its owner's machine, its journal, and its entries in flight.</summary>
internal sealed class LocalState(int number, Epoch epoch, JournalEntry[] journal, int durable, (LocalState, Move)? origin)
{
    public int Number => number;

    public Epoch Epoch => epoch;

    /// <summary>The durable entries, then those in flight.</summary>
    public JournalEntry[] Journal => journal;

    public int Durable => durable;

    public int InFlight => journal.Length - durable;

    /// <summary>How it was first reached; null right after a takeover.</summary>
    public (LocalState Before, Move Move)? Origin => origin;

    public required bool NeedsTicks { get; init; }

    public required bool OwesReplies { get; init; }

    /// <summary>How often its owner has timed out.</summary>
    public required int Timeouts { get; init; }

    public Dictionary<Move, Transition> Moves { get; } = [];
}
