namespace Daybook.Core.Log;

/// <summary>Reads the outcome of a command back from the record that made it durable, of whichever kind that is.</summary>
internal static class OutcomeReader
{
    /// <param name="record">The command's record.</param>
    /// <param name="position">Its position.</param>
    /// <param name="fingerprint">Of the command that it records; 0 when it has none.</param>
    public static Outcome Read(RecordCursor record, Position position, out ulong fingerprint)
    {
        switch (record.Kind)
        {
            case RecordKind.Events:
                return Accepted(EventsRecord.Read(record.Body), position, out fingerprint);
            case RecordKind.Decision:
                return Accepted(DecisionRecord.Read(record.Body).Own, position, out fingerprint);
            case RecordKind.Rejected:
                var rejected = RejectedRecord.Read(record.Body);
                fingerprint = rejected.Command.Fingerprint;
                return rejected.Outcome();
            case RecordKind.Conflict:
                var conflict = ConflictRecord.Read(record.Body);
                fingerprint = conflict.Command.Fingerprint;
                return conflict.Outcome();
            default:
                throw new DaybookException(ErrorCode.Corrupted, $"The record at {position} is of kind {record.Kind} and holds no outcome.");
        }
    }

    /// <summary>The header of a record that holds an outcome.</summary>
    public static CommandHeader HeaderOf(RecordCursor record)
    {
        var command = record.Kind switch
        {
            RecordKind.Events => EventsRecord.Read(record.Body).Command,
            RecordKind.Decision => DecisionRecord.Read(record.Body).Own.Command,
            RecordKind.Rejected => RejectedRecord.Read(record.Body).Command,
            _ => ConflictRecord.Read(record.Body).Command,
        };
        return CommandHeader.Of(command.Metadata(), command.Fingerprint);
    }

    private static Outcome.Accepted Accepted(in EventsRecord record, Position position, out ulong fingerprint)
    {
        fingerprint = record.Command.Fingerprint;
        return new Outcome.Accepted(record.Command.Id, position,
            new StreamVersion(record.ResultVersion)) { Result = record.Command.Result() };
    }
}
