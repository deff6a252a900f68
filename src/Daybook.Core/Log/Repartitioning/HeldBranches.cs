using System.Text;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>A prepared record whose own journal has not resolved it yet.</summary>
internal sealed class HeldBranch(SourceJournal from, SourceRecord record)
{
    private readonly byte[] _body = record.Body.ToArray();

    public SourceJournal From => from;

    public JournalOffset Offset { get; } = record.Offset;

    public EntryFeatures Features { get; } = from.Entry.Features;

    /// <summary>Where its events were placed; null until then.</summary>
    public List<Position>? Places { get; set; }

    /// <summary>The marks that were set since then.</summary>
    public List<long[]> Marks => field ??= [];

    public JournalRecord Read() => new(RecordKind.Prepared, _body);
}

/// <summary>
/// The branches of the transactions in flight. A branch is placed with its decision, but readers of the old book got its events at the
/// record that resolves it. So the marks in between are moved behind that record, or a reader would skip the events.
/// </summary>
/// <param name="starts">Are corrected in the same way.</param>
internal sealed class HeldBranches(ReactionStarts starts)
{
    private readonly Dictionary<(PartitionId Partition, TransactionId Transaction), HeldBranch> _held = [];

    /// <summary>Those that were not placed, in the order of each journal.</summary>
    public IEnumerable<HeldBranch> Unplaced => _held.Values.Where(branch => branch.Places is null).OrderBy(branch => branch.Offset.Value);

    public void Add(SourceJournal from, SourceRecord prepared) =>
        _held[(from.Partition, prepared.Read().Transaction)] = new(from, prepared);

    /// <summary>The branches that a record commits and that were not placed yet.</summary>
    public IReadOnlyList<HeldBranch> CommittedBy(SourceJournal from, in JournalRecord record)
    {
        if (record.Step != TransactionStep.Committed && (record.Step != TransactionStep.Decided || from.MayHaveCopies))
            return [];
        var found = new List<HeldBranch>();
        foreach (var partition in record.Step == TransactionStep.Decided ? record.Participants.ToArray() : [from.Partition])
        {
            if (_held.GetValueOrDefault((partition, record.Transaction)) is { Places: null } branch)
                found.Add(branch);
        }
        return found;
    }

    /// <summary>The unplaced branches that a committed one follows on its streams, oldest first. Their decisions were truncated.</summary>
    public List<HeldBranch> Before(HeldBranch branch)
    {
        var (found, needed) = (new List<HeldBranch>(), new HashSet<(string, long)>());
        AddNeeds(branch.Read().Groups, needed);
        var older = _held.Values.Where(each => each.Places is null && each.From == branch.From && each.Offset < branch.Offset);
        foreach (var earlier in needed.Count == 0 ? [] : older.OrderByDescending(each => each.Offset.Value).ToArray())
        {
            if (!Supplies(earlier.Read().Groups, needed))
                continue;
            found.Insert(0, earlier);
            AddNeeds(earlier.Read().Groups, needed);
        }
        return found;
    }

    /// <summary>Notes a new mark.</summary>
    public void Add(long[] mark)
    {
        foreach (var branch in _held.Values.Where(branch => branch.Places is not null))
            branch.Marks.Add(mark);
    }

    /// <summary>Forgets the branch that the record at a journal's cursor resolves.</summary>
    public void Resolve(SourceJournal from, TransactionId transaction)
    {
        if (!_held.Remove((from.Partition, transaction), out var branch) || branch.Places is null)
            return;
        foreach (var mark in branch.Marks)
            mark[from.Partition.Value] = from.Cursor.Value + 1;
        starts.Include(from.Partition, from.Cursor, branch.Places);
    }

    /// <summary>No reader by record has seen the branches that are left at the end of the journals.</summary>
    public void ResolveAll()
    {
        foreach (var (key, branch) in _held.ToList())
            Resolve(branch.From, key.Transaction);
    }

    private static void AddNeeds(EventGroups groups, HashSet<(string, long)> needed)
    {
        while (groups.Left > 0)
        {
            if (groups.Next() is { IsFollower: true } group)
                needed.Add((Encoding.UTF8.GetString(group.Stream), group.FirstVersion - 1));
        }
    }

    private static bool Supplies(EventGroups groups, HashSet<(string, long)> needed)
    {
        var supplies = false;
        while (groups.Left > 0)
        {
            var group = groups.Next();
            supplies |= needed.Remove((Encoding.UTF8.GetString(group.Stream), group.LastVersion));
        }
        return supplies;
    }
}
