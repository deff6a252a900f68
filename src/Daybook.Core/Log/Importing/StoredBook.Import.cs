using Daybook.Coordination;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

internal sealed partial record StoredBook
{
    /// <summary>The partition of a stream in a book with a number of partitions.</summary>
    public static PartitionId PartitionOf(StreamId stream, int partitions) => new PartitionMap(partitions).Of(stream);

    /// <summary>Checks the records of an export, with the help of an empty coordinator.</summary>
    /// <exception cref="DaybookException">A record is unknown, missing, damaged or of a later release.</exception>
    public static ValueTask CheckExportedAsync(
        IReadOnlyDictionary<string, byte[]> records, ICoordinator scratch, CancellationToken cancellationToken) =>
        new ExportedRecords(records).CheckAsync(scratch, cancellationToken);

    /// <summary>Takes the book over, resolves its transactions in doubt, and appends those of an export.</summary>
    /// <param name="records">The <see cref="ExportedRecords"/> of each exported book.</param>
    /// <param name="commands">The events of each command, and the partition that decided it if that is known.</param>
    /// <param name="cancellationToken">Stops it between commands.</param>
    /// <returns>Whether shapes were added after different ones of the book.</returns>
    public async Task<bool> ImportAsync(
        IEnumerable<IReadOnlyDictionary<string, byte[]>> records,
        IEnumerable<(IReadOnlyList<RecordedEvent> Events, PartitionId? Coordinator)> commands, CancellationToken cancellationToken)
    {
        var (exported, hasMixedShapes) = (records.Select(each => new ExportedRecords(each)).ToList(), false);
        var import = new JournalImport(this, new DaybookOptions().LedgerBytes, TimeProvider.System);
        await using var ending = import.ConfigureAwait(false);
        var hasPreviewNames = Naming.HasPreviewNames || exported.Exists(each => each.Naming.HasPreviewNames);
        await import.TakeOverAsync(hasPreviewNames, Scheduler.ThreadPool, cancellationToken).ConfigureAwait(false);
        foreach (var (index, each) in exported.Index())
            hasMixedShapes |= await each.WriteAsync(this, index == 0 && import.IsEmpty, cancellationToken).ConfigureAwait(false);
        foreach (var (events, coordinator) in commands)
            await import.AppendAsync(events, coordinator, cancellationToken).ConfigureAwait(false);
        await import.CompleteAsync().ConfigureAwait(false);
        return hasMixedShapes;
    }
}
