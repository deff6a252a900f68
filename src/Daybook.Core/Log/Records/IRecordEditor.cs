using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Changes stored records. Editing a record that was already edited must change nothing, because steps are repeated.</summary>
internal interface IRecordEditor
{
    /// <summary>Loads what is needed to edit the records of a journal entry. Entries mostly come in order.</summary>
    ValueTask PrepareAsync(JournalEntry entry, CancellationToken cancellationToken);

    /// <summary>The same for the <see cref="KeptOutcome"/>s in a block of the command index.</summary>
    ValueTask PrepareAsync(RunBlock outcomes, CancellationToken cancellationToken) => default;

    /// <summary>Writes the kind and the body that replace those of a record. The length may differ.</summary>
    /// <returns>False if the record stays as it is. What was written is then ignored.</returns>
    bool TryEdit(in JournalRecord record, RecordEncoder edited);
}
