using System.Runtime.CompilerServices;

namespace Daybook.Core.Log;

/// <summary>What the index needs to know of a recorded command.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Time">When it was written, in Unix milliseconds. It is rounded up, so that the command never expires early.</param>
/// <param name="CausedAt">See <see cref="CommandOptions.CausedAt"/>.</param>
/// <param name="Offset">Its record.</param>
internal readonly record struct IndexedCommand(CommandId Id, long Time, long CausedAt, JournalOffset Offset)
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static IndexedCommand Of(RecordedCommand command, JournalOffset offset) =>
        new(command.Id, command.Stamp.ToUnixTimeMilliseconds() + 1, command.CausedAt, offset);

    /// <returns>False if the current record is neither the outcome of a command nor a claim.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool TryRead(in RecordCursor cursor, JournalOffset offset, out IndexedCommand command)
    {
        if (cursor.Kind != RecordKind.Events)
            return TryReadOther(cursor, offset, out command);
        command = Of(EventsRecord.CommandOf(cursor.Body), offset);
        return true;
    }

    private static bool TryReadOther(in RecordCursor cursor, JournalOffset offset, out IndexedCommand command)
    {
        command = default;
        if (cursor.Kind is RecordKind.Prepared or RecordKind.Resolved or RecordKind.End) // most records of transactions
            return false;
        var record = cursor.Read();
        if (!record.HasOutcome && !record.IsClaim)
            return false;
        command = Of(record.IsClaim ? record.Claim.Header : record.Command, offset);
        return true;
    }
}
