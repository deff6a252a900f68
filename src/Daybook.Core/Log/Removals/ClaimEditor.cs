using System.Text;
using System.Text.RegularExpressions;
using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>Takes the claims that are named by a unique value out of journal records, and the values out of the rejections that releases
/// before 0.7.0 recorded. A claim shares its records with the aggregate that took it, so only its groups go.</summary>
/// <param name="isPlain">Whether a stream is such a claim.</param>
internal sealed partial class ClaimEditor(Func<string, bool> isPlain)
{
    /// <summary>Whether a stream, named in UTF-8, is such a claim.</summary>
    public bool Has(ReadOnlySpan<byte> stream) => stream.Contains((byte)'.') && isPlain(Encoding.UTF8.GetString(stream));

    /// <summary>Writes the kind and the body that replace a record.</summary>
    /// <returns>False if it stays as it is. Nothing is written then.</returns>
    public bool TryEdit(in JournalRecord record, RecordEncoder edited)
    {
        if (record.IsRejected)
            return TryEditRejection(record, edited);
        var claims = 0;
        for (var groups = record.Groups; groups.Left > 0;)
            claims += Has(groups.Next().Stream) ? 1 : 0;
        if (IsOnlyOfClaims(record, claims))
            RemovedRecord.Write(edited, record);
        else if (claims > 0)
            EditGroups(record, claims, edited);
        else
            return false;
        return true;
    }

    private static bool TryEditRejection(in JournalRecord record, RecordEncoder edited)
    {
        if (record.Body.IndexOf("Another '"u8) < 0 || record.Outcome(default) is not Outcome.Rejected { Detail: { } detail } rejected
            || QuotedValue().Match(detail) is not { Success: true } quoted)
            return false;
        edited.WriteByte((byte)record.Kind);
        edited.WriteRaw(record.Command.Bytes);
        edited.WriteText(rejected.Reason);
        edited.WriteOptionalText($"Another '{quoted.Groups[1].Value}' has this {quoted.Groups[2].Value}.");
        return true;
    }

    [GeneratedRegex(@"^Another '([^']+)' has the (\w+) '.+'\.$")]
    private static partial Regex QuotedValue();

    /// <summary>Any other record holds the outcome of an application's command. Only a backfill appends to a claim.</summary>
    private bool IsOnlyOfClaims(in JournalRecord record, int claims)
    {
        if (record.IsSnapshot)
            return Has(record.Snapshot.Stream);
        if (record.IsConflict)
            return record.Outcome(default) is Outcome.Conflict conflict && isPlain(conflict.Stream.Value);
        return claims > 0 && claims == record.Groups.Left
            && (record.Step == TransactionStep.Prepared || CommandFingerprint.IsOf(CommandFingerprint.Append, record.Command.Fingerprint));
    }

    private void EditGroups(in JournalRecord record, int claims, RecordEncoder edited)
    {
        GroupEdit.Begin(edited, record, record.Command, record.Groups.Left - claims);
        var ranks = EventRanks.Of(record.Groups);
        var kept = new List<int>();
        var events = 0;
        var index = 0;
        for (var groups = record.Groups; groups.Left > 0; index++)
        {
            var group = groups.Next();
            events += group.Count;
            if (Has(group.Stream))
                continue;
            var previous = group.IsFollower && group.Previous.IsNone ? EventGroup.LinkAt(index) : group.Previous;
            var place = EventGroup.Begin(edited, Encoding.UTF8.GetString(group.Stream), group.FirstVersion, group.Count, previous);
            edited.WriteRaw(group.Events);
            EventGroup.End(edited, place);
            kept.AddRange(ranks?[(events - group.Count)..events] ?? []);
        }
        EventRanks.Write(edited, [.. kept]);
    }
}
