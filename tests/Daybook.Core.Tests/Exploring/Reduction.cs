namespace Daybook.Core.Tests.Exploring;

/// <summary>
/// A partial-order reduction by persistent sets, for worlds in which no fault is left. It looks for a group of partitions to which the
/// others cannot offer a new step while the group stands still, and keeps only the steps of that group.
/// </summary>
/// <remarks>
/// <para>Why nothing is missed. Without crashes, steps of different partitions commute: each changes only its own partition, takes from the
/// head of a queue to it, and appends to queues from it. So the others can affect what the group may do next only by sending on an empty
/// link to it, and <see cref="LinksInto"/> rules that out by trying all that they can do.</para>
/// <para>Take any run from this world to a quiet one. The group has a step, which stays possible until the group moves, so it does move.
/// Its first step in the run is possible already, and commutes with all before it. Moving that step to the front gives a run that begins
/// with a step that is kept, ends in the same world, and takes each partition through the same states. By induction the search reaches
/// every quiet world and makes every move of every partition, and those are all that the checks look at. No step is put off forever,
/// because the <see cref="Explorer"/> fails on a cycle.</para>
/// </remarks>
internal sealed class Reduction(Walk walk)
{
    private const int AllLinks = (1 << World.Links) - 1;

    /// <summary>Sets of partitions, as bits. The small ones come first, because they leave fewer steps.</summary>
    private static readonly int[] s_groups = [0b001, 0b010, 0b100, 0b011, 0b101, 0b110];

    private readonly Dictionary<ulong, int> _linksUsed = [];

    /// <summary>Removes the steps that can wait.</summary>
    public void Reduce(in World world, List<Step> steps)
    {
        var moving = 0;
        foreach (var step in steps)
            moving |= 1 << step.Partition;
        foreach (var group in s_groups)
        {
            if ((moving & group) == 0 || (moving & ~group) == 0 || (LinksInto(world, group) & ~LinksInUse(world)) != 0)
                continue;
            steps.RemoveAll(step => !Contains(group, step.Partition));
            return;
        }
    }

    private static bool Contains(int group, int partition) => (group & (1 << partition)) != 0;

    private static int LinksInUse(in World world, int to = ~0)
    {
        var links = 0;
        for (var link = 0; link < World.Links; link++)
        {
            if (world.Queues[link] != Messages.None && Contains(to, World.ReceiverOf(link)))
                links |= 1 << link;
        }
        return links;
    }

    /// <summary>The links to a group on which the other partitions can send while it stands still, as bits. That depends neither on the
    /// states of the group nor on the queues to it, so many worlds share an answer.</summary>
    private int LinksInto(World world, int group)
    {
        for (var partition = 0; partition < Setting.Partitions; partition++)
        {
            if (Contains(group, partition))
                world.Remove(partition);
        }
        var hash = world.Hash();
        if (_linksUsed.TryGetValue(hash, out var links))
            return links;
        _linksUsed[hash] = AllLinks; // the safe answer, should a cycle lead back here
        foreach (var step in walk.Progress(world))
        {
            var next = walk.Take(world, step);
            links |= LinksInUse(next, to: group) | LinksInto(next, group);
            walk.Back();
        }
        return _linksUsed[hash] = links;
    }
}
