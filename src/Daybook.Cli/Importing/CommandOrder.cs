using System.Collections;

namespace Daybook.Cli.Importing;

/// <summary>
/// Puts the commands of an export into the order that it states, as far as every stream keeps its own. Files before 0.5.0 state none.
/// Every partition then keeps its order too, except where concurrent transactions became visible in opposite orders in two partitions,
/// and times decide the rest.
/// </summary>
internal sealed class CommandOrder
{
    private readonly ExportFile _file;
    private readonly ExportedCommands _commands;
    private readonly Dictionary<int, int?> _heads;
    private readonly BitArray _isPlaced;
    private readonly TemporaryList<int> _order;

    private CommandOrder(ExportFile file, ExportedCommands commands, TemporaryList<int> order)
    {
        (_file, _commands, _order, _isPlaced) = (file, commands, order, new BitArray(commands.Count));
        _heads = commands.FirstParts.ToDictionary(part => commands[part].Partition, part => (int?)part);
    }

    /// <summary>Adds one part of each command to a list.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: two transactions each follow the other.</exception>
    public static void Sort(ExportFile file, ExportedCommands commands, IEnumerable<int> stated, TemporaryList<int> order) =>
        new CommandOrder(file, commands, order).Sort(stated);

    private void Sort(IEnumerable<int> stated)
    {
        foreach (var part in stated)
        {
            while (!_isPlaced[part])
                Place(part);
        }
        var earliest = new PriorityQueue<int, long>(_commands.FirstParts.Select(part => (part, _commands[part].Ticks)));
        while (earliest.TryDequeue(out var part, out _))
        {
            while (!_isPlaced[part])
                Place(FirstBefore(part));
            if (HeadOf(_commands[part].Partition) is { } next)
                earliest.Enqueue(next, _commands[next].Ticks);
        }
    }

    /// <summary>The first part of a partition that has no place yet.</summary>
    private int? HeadOf(int partition)
    {
        while (_heads[partition] is { } part && _isPlaced[part])
            _heads[partition] = _commands[part].NextInPartition;
        return _heads[partition];
    }

    /// <summary>Follows the partitions' orders back to a command that is first in all its partitions. In a circle, the oldest goes first.
    /// </summary>
    private int FirstBefore(int part)
    {
        List<int> seen = [];
        while (!seen.Contains(part))
        {
            seen.Add(part);
            var waiting = _commands.PartsWith(part).FirstOrDefault(each => HeadOf(_commands[each].Partition) != each, -1);
            if (waiting < 0)
                return part;
            part = HeadOf(_commands[waiting].Partition)!.Value;
        }
        return seen.SkipWhile(each => each != part).MinBy(each => _commands[each].Ticks);
    }

    /// <summary>Places a command after all those with earlier events of its streams.</summary>
    private void Place(int command)
    {
        var (path, onPath) = (new Stack<int>([command]), _commands.PartsWith(command).ToHashSet());
        while (path.TryPeek(out var part))
        {
            if (PredecessorOf(part) is not { } earlier)
            {
                _order.Add(path.Pop());
                foreach (var each in _commands.PartsWith(part))
                    _isPlaced[each] = true;
            }
            else if (onPath.Contains(earlier))
            {
                Split(path.First(each => _commands[each].Next != each));
                return;
            }
            else
            {
                path.Push(earlier);
                onPath.UnionWith(_commands.PartsWith(earlier));
            }
        }
    }

    private int? PredecessorOf(int command)
    {
        var parts = _commands.PartsWith(command).ToHashSet();
        foreach (var part in parts)
        {
            foreach (var earlier in _commands.PredecessorsOf(part))
            {
                if (!_isPlaced[earlier] && !parts.Contains(earlier))
                    return earlier;
            }
        }
        return null;
    }

    /// <summary>Parts that come both before and after another command cannot have been one transaction: their id was reused.</summary>
    private void Split(int command)
    {
        if (!_commands[command].IsGuessed)
            throw _file.ErrorAt(_commands[command].Lines.Number,
                "The versions put this transaction both before and after another one. Export the book again.");
        foreach (var part in _commands.PartsWith(command).ToList())
            _commands[part] = _commands[part] with { Next = part };
    }
}
