using System.Buffers;
using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>
/// Finds what needs <see cref="EntryFeatures.SealedValues"/>: an encrypted result, detail of a rejection or command of a timer, and a claim
/// that is named by a hash. It reads the finished records, because a participant gets its events only as bytes.
/// </summary>
internal readonly struct SealedForms(IValueTransform transform)
{
    private const int HashLength = 32;

    private static readonly SearchValues<byte> s_hex = SearchValues.Create("0123456789abcdef"u8);

    /// <summary>Raises the format of an entry that has any, and of later recovery points.</summary>
    public void Mark(EntryBuilder entry, PartitionState state)
    {
        for (var record = new RecordCursor(entry.Bytes.Span); record.MoveNext();)
        {
            if (!AreIn(record.Read()))
                continue;
            entry.Encoder.Require(EntryFeatures.SealedValues);
            state.NoteFeatures(EntryFeatures.SealedValues);
            return;
        }
    }

    private bool AreIn(in JournalRecord record)
    {
        if (record.IsSnapshot)
            return IsHashedClaim(record.Snapshot.Stream);
        if (record.HasOutcome && !record.IsAccepted)
            return record.Outcome(default) is Outcome.Rejected { Detail: { } text } && transform.IsSealed(Encoding.UTF8.GetBytes(text));
        return (record.IsAccepted && record.Command.Result() is { } result && transform.IsSealed(result.Data.Span))
            || AreInGroups(record.Groups);
    }

    private bool AreInGroups(EventGroups groups)
    {
        while (groups.Left > 0)
        {
            var group = groups.Next();
            if (IsHashedClaim(group.Stream) || HasEncryptedTimer(group.Events))
                return true;
        }
        return false;
    }

    private static bool IsHashedClaim(ReadOnlySpan<byte> stream) =>
        stream.Length > HashLength && stream[..^HashLength].EndsWith("/#"u8) && !stream[^HashLength..].ContainsAnyExcept(s_hex);

    private bool HasEncryptedTimer(ReadOnlySpan<byte> events)
    {
        for (var decoder = new RecordDecoder(events); !decoder.AtEnd;)
        {
            var stored = StoredEvent.Read(ref decoder);
            if ((Ascii.Equals(stored.Type, EngineEvents.Scheduled) || Ascii.Equals(stored.Type, EngineEvents.Ended))
                && transform.IsSealed(events.Slice(stored.BodyStart, stored.BodyLength), orInside: true))
                return true;
        }
        return false;
    }
}
