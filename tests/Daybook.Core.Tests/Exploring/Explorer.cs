namespace Daybook.Core.Tests.Exploring;

/// <summary>
/// Searches all runs of three real machines within the bounds of a <see cref="Setting"/>, depth first and to the end. In each world a
/// partition may receive the oldest message of another one, make its oldest entry durable, time out, or crash. A crash keeps any prefix of
/// the entries in flight and loses the messages on their way to the partition. A timeout is free in a quiet world, where no message and no
/// entry is in flight.
/// </summary>
internal sealed class Explorer
{
    /// <summary>A partition that still waits after so many timeouts fails the search.</summary>
    private const int MostTimeouts = 5;

    private readonly Walk _walk;
    private readonly Reduction? _reduction;
    private readonly HashSet<ulong> _visited = [];
    private readonly List<ulong> _onPath = [];
    private int _finals, _withBatch, _withCutBatch;

    private Explorer(Setting setting)
    {
        _walk = new Walk(setting);
        _reduction = setting.IsReduced ? new Reduction(_walk) : null;
    }

    /// <exception cref="ViolationException">An invariant does not hold, or a machine throws. The message lists the moves.</exception>
    public static Exploration Run(Setting setting) => new Explorer(setting).Run();

    private Exploration Run()
    {
        try
        {
            Visit(_walk.Start());
        }
        catch (Exception e)
        {
            throw new ViolationException($"{(e is ViolationException ? e.Message : e)}, after:\n{_walk.Path}");
        }
        return new Exploration(_visited.Count, _walk.MachineStates, _finals, _withBatch, _withCutBatch);
    }

    private void Visit(in World world)
    {
        var hash = world.Hash();
        if (!_visited.Add(hash))
        {
            ViolationException.ThrowUnless(!_onPath.Contains(hash), "the partitions exchange messages forever");
            return;
        }
        _onPath.Add(hash);
        var steps = _walk.Progress(world);
        if (world is { CrashesLeft: 0, TimeoutsLeft: 0 })
            _reduction?.Reduce(world, steps);
        foreach (var step in steps)
            Take(world, step);
        if (steps is [])
            VisitQuiet(world);
        else if (world.TimeoutsLeft > 0)
            VisitTimeouts(world with { TimeoutsLeft = world.TimeoutsLeft - 1 });
        if (world.CrashesLeft > 0)
            VisitCrashes(world with { CrashesLeft = world.CrashesLeft - 1 });
        _onPath.RemoveAt(_onPath.Count - 1);
    }

    private void VisitTimeouts(in World world)
    {
        for (var partition = 0; partition < Setting.Partitions; partition++)
        {
            if (world.States[partition].NeedsTicks)
                Take(world, new Step(partition, new Move(MoveKind.TimeOut)));
        }
    }

    private void VisitCrashes(in World world)
    {
        for (var partition = 0; partition < Setting.Partitions; partition++)
        {
            for (var kept = 0; kept <= world.States[partition].InFlight; kept++)
                Take(world, new Step(partition, new Move(MoveKind.Crash, kept)));
        }
    }

    /// <summary>The waiting partition that has timed out least often does so. If none waits, this is a final state.</summary>
    private void VisitQuiet(in World world)
    {
        LocalState[] states = [.. world.States];
        if (states.Where(state => state.NeedsTicks).MinBy(state => state.Timeouts) is { } waiting)
        {
            ViolationException.ThrowUnless(waiting.Timeouts < MostTimeouts, "a transaction does not end");
            Take(world, new Step(Array.IndexOf(states, waiting), new Move(MoveKind.TimeOut)));
            return;
        }
        ViolationException.ThrowUnless(!Array.Exists(states, state => state.OwesReplies), "a request gets no reply");
        JournalFacts[] journals = [.. states.Select((state, partition) => new JournalFacts(partition, state.Journal))];
        FinalCheck.Run(journals, hadFault: Array.Exists(states, state => state.Epoch > PartitionGraph.FirstEpoch));
        _finals++;
        _withBatch += Array.Exists(journals, journal => journal.HasBatch) ? 1 : 0;
        _withCutBatch += Array.Exists(journals, journal => journal.HasCutBatch) ? 1 : 0;
    }

    private void Take(in World world, Step step)
    {
        Visit(_walk.Take(world, step));
        _walk.Back();
    }
}

/// <summary>What an exploration has covered.</summary>
/// <param name="States">The states of the three partitions and the network that it visited.</param>
/// <param name="MachineStates">The states of single partitions that those consist of.</param>
/// <param name="Finals">The states in which nothing is left to do.</param>
/// <param name="WithBatch">The final states whose journals show a batch.</param>
/// <param name="WithCutBatch">Those in which only the beginning of a batch was committed.</param>
internal sealed record Exploration(int States, int MachineStates, int Finals, int WithBatch, int WithCutBatch);
