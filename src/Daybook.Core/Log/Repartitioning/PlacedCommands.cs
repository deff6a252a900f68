using System.Globalization;

namespace Daybook.Core.Log;

/// <summary>
/// Gives each heir one record of a remembered command. An earlier re-partitioning leaves a copy in several partitions, and giving each of
/// those to every heir would multiply them. The order of these records does not matter, so the first copy wins.
/// </summary>
/// <param name="maps">The old and the new partitions.</param>
/// <param name="notes">Has a note for each command and share of heirs that got it.</param>
internal sealed class PlacedCommands(MapChange maps, CopyNotes notes)
{
    /// <summary>What all copies of a command have in common. Different commands may share an id if their first aggregates were in
    /// different partitions. The time comes first, which keeps the notes of an entry close together.</summary>
    public static string NameOf(in RecordedCommand command) =>
        string.Create(CultureInfo.InvariantCulture, $"{command.Ticks:x}/{command.Id.Value:N}/{command.Fingerprint:x}");

    /// <summary>The notes that some records of a journal need.</summary>
    public List<string> KeysIn(SourceJournal from, ArraySegment<SourceRecord> records)
    {
        var keys = new List<string>();
        foreach (var each in records)
        {
            if (each.Read() is { HasOutcome: true } record && from.Remembers(record.Command))
                keys.AddRange(KeysOf(from, record.Command));
        }
        return keys;
    }

    /// <summary>The notes that a command needs.</summary>
    public IEnumerable<string> KeysOf(SourceJournal from, in RecordedCommand command) =>
        from.MayHaveCopies && NameOf(command) is var name ? maps.SharesOf(from.Partition).Select(share => share.KeyOf(name)) : [];

    /// <summary>Returns the heirs that have no record of a command yet. The caller must give them one.</summary>
    public IReadOnlyList<PartitionId> Claim(SourceJournal from, in RecordedCommand command)
    {
        if (!from.MayHaveCopies)
            return maps.HeirsOf(from.Partition, command);
        var (name, missing) = (NameOf(command), new List<PartitionId>());
        foreach (var share in maps.SharesOf(from.Partition))
        {
            if (share.KeyOf(name) is var key && notes[key] > 0)
                continue;
            notes[key] = 1;
            missing.AddRange(share.Heirs);
        }
        return missing.Count == 0 ? [] : [.. missing.Intersect(maps.HeirsOf(from.Partition, command))];
    }
}
