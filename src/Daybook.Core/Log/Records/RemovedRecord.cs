using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// Kind <see cref="RecordKind.Removed"/>: what stays of a record of a deleted tenant. It keeps the command's id and time, so that the
/// command window and cuts by time stay as they were, and its step in a transaction, whose other records may not be removed yet.
/// </summary>
internal static class RemovedRecord
{
    /// <summary>Whether an error comes from reading the outcome of such a record.</summary>
    public static bool HasCaused(DaybookException error) => error.Code == ErrorCode.TenantDeleted;

    /// <summary>Writes the kind and the body that replace a record.</summary>
    public static void Write(RecordEncoder encoder, in JournalRecord record)
    {
        encoder.Require(EntryFeatures.Removed);
        encoder.WriteByte((byte)RecordKind.Removed);
        if (record.IsSnapshot)
        {
            encoder.WriteByte((byte)RecordKind.Snapshot);
            return;
        }
        var header = new CommandHeader(record.Command.Id, record.Command.Stamp.UtcTicks, CommandOptions.None, 0);
        if (record.Step == TransactionStep.Prepared)
        {
            encoder.WriteByte((byte)RecordKind.Prepared);
            RecordBodies.WritePrepared(encoder, record.Transaction, header, groups: 0);
            return;
        }
        encoder.WriteByte((byte)(record.Step == TransactionStep.Decided ? RecordKind.Decision : RecordKind.Events));
        if (record.Step == TransactionStep.Decided)
            RecordBodies.BeginDecision(encoder, record.Transaction, record.Participants.ToArray());
        EventsRecord.Write(encoder, header, resultVersion: 0, groups: 0);
    }
}
