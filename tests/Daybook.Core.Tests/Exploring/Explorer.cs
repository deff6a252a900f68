using System.Runtime.CompilerServices;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Transcripts;

namespace Daybook.Core.Tests.Exploring;

/// <summary>
/// Visits every state that three real machines can reach in a <see cref="Setting"/>, depth first. In each state a partition may receive the
/// oldest message of another one, make its oldest entry durable, time out, or crash. A crash keeps any prefix of the entries in flight and
/// loses the messages on their way to the partition. A timeout is free when nothing else can happen.
/// </summary>
internal sealed class Explorer
{
    private const int Partitions = Setting.Partitions, Links = Partitions * Partitions;
    private const int MostTimeouts = 5;

    private readonly Setting _setting;
    private readonly Messages _messages = new();
    private readonly PartitionGraph[] _graphs;
    private readonly HashSet<ulong> _visited = [];
    private readonly Stack<(int Partition, Move Move)> _path = [];
    private int _finals, _withBatch, _withCutBatch;

    private Explorer(Setting setting) =>
        (_setting, _graphs) = (setting, [.. Enumerable.Range(0, Partitions).Select(p => new PartitionGraph(setting, p, _messages))]);

    /// <exception cref="ViolationException">An invariant does not hold, or a machine throws. The message lists the moves.</exception>
    public static Exploration Run(Setting setting) => new Explorer(setting).Run();

    private Exploration Run()
    {
        try
        {
            var start = default(World);
            for (var partition = 0; partition < Partitions; partition++)
                Enter(ref start, partition, _graphs[partition].Start());
            VisitVictims(start, _setting.Crashes);
        }
        catch (Exception e)
        {
            var moves = string.Join('\n', _path.Reverse().Select(step => $"  p{step.Partition} {Describe(step.Move)}"));
            throw new ViolationException($"{(e is ViolationException ? e.Message : e)}, after:\n{moves}");
        }
        return new Exploration(_visited.Count, _graphs.Sum(graph => graph.Count), _finals, _withBatch, _withCutBatch);
    }

    public static readonly int X = int.Parse(Environment.GetEnvironmentVariable("X") ?? "0");

    /// <summary>Chooses in advance which partitions may crash, in every way.</summary>
    private void VisitVictims(in World world, int crashes)
    {
        if (crashes == 0)
            Visit(world);
        for (var partition = 0; crashes > 0 && partition < Partitions; partition++)
        {
            var next = world;
            next.CrashesLeft[partition]++;
            VisitVictims(next, crashes - 1);
        }
    }

    private void Visit(in World world)
    {
        if ((_setting.IsReduced && TakeUrgent(world)) || !_visited.Add(world.Hash()))
            return;
        if (_visited.Count > 16_000_000) { _path.Clear(); throw new ViolationException($"cap {_graphs.Sum(graph => graph.Count)} {_finals}"); }
        if (!VisitProgress(world))
            VisitQuiet(world);
        else if (world.Timeouts < _setting.Timeouts)
            VisitTimeouts(world with { Timeouts = world.Timeouts + 1 });
        VisitCrashes(world);
    }

    /// <summary>Takes one of the steps that <see cref="Setting.IsReduced"/> names, if there is one.</summary>
    private bool TakeUrgent(in World world)
    {
        for (var partition = 0; partition < Partitions; partition++)
        {
            if (world.CrashesLeft[partition] > 0 || world.States[partition].InFlight == 0)
                continue;
            Take(world, partition, new Move(MoveKind.Flush));
            return true;
        }
        for (var link = 0; link < Links; link++)
        {
            if (world.Queues[link] == Messages.None || !_messages.IsApplied(_messages.Split(world.Queues[link]).First))
                continue;
            Deliver(world, link);
            return true;
        }
        return false;
    }

    private void Deliver(World world, int link)
    {
        (var message, world.Queues[link]) = _messages.Split(world.Queues[link]);
        Take(world, link % Partitions, new Move(MoveKind.Receive, message));
    }

    /// <returns>False if no message and no entry is in flight.</returns>
    private bool VisitProgress(in World world)
    {
        var canProgress = false;
        for (var link = 0; link < Links; link++)
        {
            if (world.Queues[link] == Messages.None)
                continue;
            Deliver(world, link);
            canProgress = true;
        }
        for (var partition = 0; partition < Partitions; partition++)
        {
            if (world.States[partition].InFlight == 0)
                continue;
            Take(world, partition, new Move(MoveKind.Flush));
            canProgress = true;
        }
        return canProgress;
    }

    private void VisitTimeouts(in World world)
    {
        for (var partition = 0; partition < Partitions; partition++)
        {
            if (world.States[partition].NeedsTicks)
                Take(world, partition, new Move(MoveKind.TimeOut));
        }
    }

    private void VisitCrashes(in World world)
    {
        for (var partition = 0; partition < Partitions; partition++)
        {
            var next = world;
            if (next.CrashesLeft[partition]-- == 0)
                continue;
            for (var from = 0; from < Partitions; from++)
                next.Queues[(from * Partitions) + partition] = Messages.None;
            for (var kept = 0; kept <= world.States[partition].InFlight; kept++)
                Take(next, partition, new Move(MoveKind.Crash, kept));
        }
    }

    /// <summary>The partition that has waited least times out. If none waits, this is a final state.</summary>
    private void VisitQuiet(in World world)
    {
        LocalState[] states = [.. world.States];
        if (states.Where(state => state.NeedsTicks).MinBy(state => state.Timeouts) is { } waiting)
        {
            ViolationException.ThrowUnless(waiting.Timeouts < MostTimeouts, "a transaction does not end");
            Take(world, Array.IndexOf(states, waiting), new Move(MoveKind.TimeOut));
            return;
        }
        ViolationException.ThrowUnless(!Array.Exists(states, state => state.OwesReplies), "a request gets no reply");
        JournalFacts[] journals = [.. states.Select((state, partition) => new JournalFacts(partition, state.Journal))];
        FinalCheck.Run(journals, hadFault: Array.Exists(states, state => state.Epoch > PartitionGraph.FirstEpoch));
        _finals++;
        _withBatch += Array.Exists(journals, journal => journal.HasBatch) ? 1 : 0;
        _withCutBatch += Array.Exists(journals, journal => journal.HasCutBatch) ? 1 : 0;
    }

    private void Take(World world, int partition, Move move)
    {
        _path.Push((partition, move));
        Enter(ref world, partition, _graphs[partition].Follow(world.States[partition], move));
        Visit(world);
        _path.Pop();
    }

    private void Enter(ref World world, int partition, Transition transition)
    {
        world.States[partition] = transition.To;
        foreach (var (to, message) in transition.Sent)
            world.Queues[(partition * Partitions) + to] = _messages.Append(world.Queues[(partition * Partitions) + to], message);
    }

    private string Describe(Move move) => move.Kind switch
    {
        MoveKind.Receive => _messages[move.Argument] switch
        {
            TransactionMessage message => $"receives {TranscriptWords.Of(new Sent(message.From, message))}",
            var up => $"hears that {TranscriptWords.Of(((PeerUp)up).Peer)} has a new owner",
        },
        MoveKind.Crash => $"crashes, and keeps {move.Argument} of its entries in flight",
        MoveKind.Flush => "makes an entry durable",
        _ => "times out",
    };

    /// <summary>A state of all partitions, the queue of messages from each to each, and the faults.</summary>
    private struct World
    {
        public PerPartition<LocalState> States;
        public PerLink Queues;
        public PerPartition<int> CrashesLeft;
        public int Timeouts;

        /// <summary>Only hashes are kept. Among ten million states, the chance that two share one is below 1 in 300,000.</summary>
        public readonly ulong Hash()
        {
            var hash = Mix(0, Timeouts);
            foreach (var crashes in CrashesLeft)
                hash = Mix(hash, crashes);
            foreach (var state in States)
                hash = Mix(hash, state.Number);
            foreach (var queue in Queues)
                hash = Mix(hash, queue);
            return hash;
        }

        private static ulong Mix(ulong hash, int value)
        {
            hash = (hash + (ulong)value + 1) * 0x9E3779B97F4A7C15;
            hash = (hash ^ (hash >> 32)) * 0xD6E8FEB86659FD93;
            return hash ^ (hash >> 32);
        }
    }

    [InlineArray(Partitions)]
    private struct PerPartition<T>
    {
        private T _first;
    }

    [InlineArray(Links)]
    private struct PerLink
    {
        private int _first;
    }
}

/// <summary>What an exploration has covered.</summary>
/// <param name="States">The states of the three partitions and the network.</param>
/// <param name="MachineStates">The states of single partitions that those consist of.</param>
/// <param name="Finals">The states in which nothing is left to do.</param>
/// <param name="WithBatch">The final states whose journals show a batch.</param>
/// <param name="WithCutBatch">Those in which only the beginning of a batch was committed.</param>
internal sealed record Exploration(int States, int MachineStates, int Finals, int WithBatch, int WithCutBatch);
