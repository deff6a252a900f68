using Daybook.Coordination;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

internal sealed partial record StoredBook
{
    /// <summary>The partition of a stream in a book with a number of partitions.</summary>
    public static PartitionId PartitionOf(StreamId stream, int partitions, PlacementRule? rule = null) =>
        new PartitionMap(partitions, rule).Of(stream);

    /// <summary>The own stream of each partition in a book with a number of partitions.</summary>
    public static StreamId[] OwnStreamsOf(int partitions)
    {
        var map = new PartitionMap(partitions);
        return [.. map.All.Select(map.OwnStreamOf)];
    }

    /// <inheritdoc cref="PlacementCheck.RunAsync(IAsyncEnumerable{StreamId})"/>
    public static ValueTask CheckPlacementAsync(PlacementRule before, PlacementRule rule, IAsyncEnumerable<StreamId> streams) =>
        new PlacementCheck(before, rule).RunAsync(streams);

    /// <summary>Whether a reaction or outlet has recorded progress.</summary>
    public async ValueTask<bool> HasReactionsAsync(CancellationToken cancellationToken) =>
        (await Progress.ListAsync(cancellationToken).ConfigureAwait(false)).Count > 0;

    /// <summary>Checks the records of an export, with the help of an empty coordinator.</summary>
    /// <exception cref="DaybookException">A record is unknown, missing, damaged or of a later release.</exception>
    public static ValueTask CheckExportedAsync(
        IReadOnlyDictionary<string, byte[]> records, ICoordinator scratch, CancellationToken cancellationToken) =>
        new ExportedRecords(records).CheckAsync(scratch, cancellationToken);

    /// <summary>Takes the book over, resolves its transactions in doubt, and appends those of an export.</summary>
    /// <param name="records">The <see cref="ExportedRecords"/> of each exported book.</param>
    /// <param name="commands">The events of each command, and the partition that decided it if that is known. A single event with
    /// version 0 gets the next version of its stream.</param>
    /// <param name="cancellationToken">Stops it between commands.</param>
    /// <param name="asHistory">Whether reactions and outlets that start with new events skip these.</param>
    /// <returns>Whether shapes were added after different ones of the book.</returns>
    public Task<bool> ImportAsync(
        IEnumerable<IReadOnlyDictionary<string, byte[]>> records,
        IEnumerable<(IReadOnlyList<RecordedEvent> Events, PartitionId? Coordinator)> commands, CancellationToken cancellationToken,
        bool asHistory = false) => ImportAsync(records, commands.ToAsyncEnumerable(), asHistory, cancellationToken);

    /// <summary>The same for commands that are read from a database.</summary>
    public async Task<bool> ImportAsync(
        IEnumerable<IReadOnlyDictionary<string, byte[]>> records,
        IAsyncEnumerable<(IReadOnlyList<RecordedEvent> Events, PartitionId? Coordinator)> commands, bool asHistory,
        CancellationToken cancellationToken)
    {
        var (exported, hasMixedShapes) = (records.Select(each => new ExportedRecords(each)).ToList(), false);
        var import = new JournalImport(this, new DaybookOptions().LedgerBytes, TimeProvider.System) { AsHistory = asHistory };
        await using var ending = import.ConfigureAwait(false);
        var hasPreviewNames = Naming.HasPreviewNames || exported.Exists(each => each.Naming.HasPreviewNames);
        await import.TakeOverAsync(hasPreviewNames, Scheduler.ThreadPool, cancellationToken).ConfigureAwait(false);
        foreach (var (index, each) in exported.Index())
            hasMixedShapes |= await each.WriteAsync(this, index == 0 && import.IsEmpty, cancellationToken).ConfigureAwait(false);
        await foreach (var (events, coordinator) in commands.ConfigureAwait(false))
            await import.AppendAsync(events, coordinator, cancellationToken).ConfigureAwait(false);
        await import.CompleteAsync().ConfigureAwait(false);
        return hasMixedShapes;
    }
}
