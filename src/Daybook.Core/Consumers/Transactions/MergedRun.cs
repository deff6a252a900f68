using System.Runtime.InteropServices;
using Daybook.Core.Log;

namespace Daybook.Core.Consumers;

/// <summary>The transactions that a reader gets from one read.</summary>
/// <param name="before">The position before the first.</param>
/// <param name="changes">What happened to the position.</param>
/// <param name="units">The transactions.</param>
/// <param name="ends">For each transaction, how many of the changes lead to the position after it.</param>
internal sealed class MergedRun(TransactionPosition before, PositionChange[] changes, MergedUnit[] units, int[] ends)
{
    public IReadOnlyList<MergedUnit> Units => units;

    /// <summary>The position after all transactions, and after the records without events that follow them.</summary>
    public TransactionPosition After { get; } = before.After(changes);

    /// <summary>Its first units, without the records that follow them.</summary>
    public MergedRun Take(int count) => new(before, changes[..(count == 0 ? 0 : ends[count - 1])], units[..count], ends[..count]);

    /// <summary>The position after one of the <see cref="Units"/>. Each call computes it from the start of the run.</summary>
    public TransactionPosition PositionAfter(int unit) => unit == units.Length - 1 ? After : before.After(changes.AsSpan(0, ends[unit]));
}

/// <summary>The events of one command, from all partitions. The engine's own events are among them.</summary>
/// <param name="Position">The record that committed the command.</param>
/// <param name="Events">The events, as they were emitted. Those of a participant have the position of its prepared record.</param>
/// <param name="WithCopies">The events, and between them the copies that readers of a category need; null if there is no copy.</param>
/// <param name="LacksEvents">Whether the command may have had further events, which expired or were truncated.</param>
internal sealed record MergedUnit(
    Position Position, IReadOnlyList<RecordedEvent> Events, IReadOnlyList<RecordedEvent>? WithCopies, bool LacksEvents)
{
    /// <summary>Whether other events of the command exist, but come in another unit.</summary>
    public bool IsSplit { get; init; }

    /// <summary>Joins the records of a command; the first gives the position.</summary>
    public static MergedUnit Of(ReadOnlySpan<JournalStep> parts, bool lacksParts)
    {
        if (parts is [{ Events: [{ IsCopy: false }] } only])
            return new MergedUnit(only.Position, only.Events, null, lacksParts || only.LacksEvents);
        var (count, hasCopies) = (0, false);
        foreach (var part in parts)
            (count, lacksParts) = (count + part.Events.Count, lacksParts || part.LacksEvents);
        var all = new List<RecordedEvent>(count);
        foreach (var part in parts)
            all.AddRange(part.Events);
        EventRanks.Sort(CollectionsMarshal.AsSpan(all));
        foreach (var recorded in all)
            hasCopies |= recorded.IsCopy;
        return new MergedUnit(parts[0].Position, hasCopies ? all.FindAll(static e => !e.IsCopy) : all, hasCopies ? all : null, lacksParts);
    }
}

/// <summary>What a reader has done with a record. In each case it has passed all records before it in that journal.</summary>
/// <param name="Kind">What it has done.</param>
/// <param name="Record">The record.</param>
internal readonly record struct PositionChange(PositionChangeKind Kind, Position Record);

internal enum PositionChangeKind
{
    /// <summary>The reader does not need it any more.</summary>
    Passed,

    /// <summary>Its events wait for the rest of their transaction.</summary>
    Held,

    /// <summary>Its events were held, and are now delivered or aborted.</summary>
    Released,
}
