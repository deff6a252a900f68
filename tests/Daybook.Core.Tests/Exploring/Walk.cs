using Daybook.Core.Partition;
using Daybook.Core.Tests.Transcripts;

namespace Daybook.Core.Tests.Exploring;

/// <summary>The steps between worlds, and the path that a depth-first search has taken through them.</summary>
internal sealed class Walk
{
    private readonly Setting _setting;
    private readonly Messages _messages = new();
    private readonly PartitionGraph[] _graphs;
    private readonly Stack<Step> _path = [];

    public Walk(Setting setting)
    {
        _setting = setting;
        _graphs = [.. Enumerable.Range(0, Setting.Partitions).Select(partition => new PartitionGraph(setting, partition, _messages))];
    }

    public int MachineStates => _graphs.Sum(graph => graph.Count);

    /// <summary>The steps that lead to the present world, one on each line.</summary>
    public string Path => string.Join('\n', _path.Reverse().Select(step => $"  p{step.Partition} {Describe(step.Move)}"));

    public World Start()
    {
        var world = new World { CrashesLeft = _setting.Crashes, TimeoutsLeft = _setting.Timeouts };
        for (var partition = 0; partition < Setting.Partitions; partition++)
            Enter(ref world, partition, _graphs[partition].Start());
        return world;
    }

    /// <summary>The steps other than faults: receiving the oldest message of a link, and making the oldest entry durable.</summary>
    public List<Step> Progress(in World world)
    {
        List<Step> steps = [];
        for (var link = 0; link < World.Links; link++)
        {
            if (world.Queues[link] != Messages.None)
                steps.Add(new Step(World.ReceiverOf(link), new Move(MoveKind.Receive, _messages.Split(world.Queues[link]).First), link));
        }
        for (var partition = 0; partition < Setting.Partitions; partition++)
        {
            if (world.States[partition] is { InFlight: > 0 })
                steps.Add(new Step(partition, new Move(MoveKind.Flush)));
        }
        return steps;
    }

    /// <summary>Adds a step to the path, until <see cref="Back"/>.</summary>
    public World Take(World world, Step step)
    {
        _path.Push(step);
        if (step.Move.Kind == MoveKind.Receive)
            world.Queues[step.Link] = _messages.Split(world.Queues[step.Link]).Others;
        else if (step.Move.Kind == MoveKind.Crash)
            world.ClearQueuesTo(step.Partition);
        Enter(ref world, step.Partition, _graphs[step.Partition].Follow(world.States[step.Partition], step.Move));
        return world;
    }

    public void Back() => _path.Pop();

    private void Enter(ref World world, int partition, Transition transition)
    {
        world.States[partition] = transition.To;
        foreach (var (to, message) in transition.Sent)
        {
            ref var queue = ref world.Queues[World.Link(partition, to)];
            queue = _messages.Append(queue, message);
        }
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
}

/// <summary>A move of one partition.</summary>
/// <param name="Partition">Which one moves.</param>
/// <param name="Move">What it does.</param>
/// <param name="Link">Where the message comes from, if it receives one.</param>
internal readonly record struct Step(int Partition, Move Move, int Link = 0);
