using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Ledgers;
using Daybook.Testing.Simulation;

namespace Daybook.Testing.Clusters;

/// <summary>
/// What must hold of the journals once nobody sends anything more: every transaction comes to its end and is forgotten (invariants T1, T7),
/// and an owner that starts from the recovery point knows what one knows that reads everything (J6).
/// </summary>
internal sealed class JournalCheck(SimulatedScheduler scheduler, ILedgerStore ledgers, ICoordinator records, int partitions)
{
    private const int CommandWindow = 250_000;
    private const int Patience = 60;

    public async Task RunAsync()
    {
        var book = await BookIdentity.EstablishAsync(records, scheduler.NewRandom(), CancellationToken.None).ConfigureAwait(false);
        for (var partition = 0; partition < partitions; partition++)
        {
            for (var tries = 1; await UnfinishedAsync(new JournalIdentity(book, partitions, new PartitionId(partition)))
                .ConfigureAwait(false) is { } left; tries++)
            {
                if (tries == Patience)
                    throw new SimulationException($"invariant: {left}");
                await Task.Delay(TimeSpan.FromSeconds(1), scheduler.Time).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Takes the partition over, as another process would.</summary>
    /// <returns>What is still under way; null when nothing is.</returns>
    private async Task<string?> UnfinishedAsync(JournalIdentity identity)
    {
        try
        {
            var takeover = new JournalTakeover(ledgers, records, identity, scheduler);
            var journal = await takeover.RunAsync(new Epoch(1), CancellationToken.None).ConfigureAwait(false);
            await using var ending = journal.ConfigureAwait(false);
            var recovery = new PartitionRecovery(CommandWindow, warning => throw warning);
            var state = await recovery.RunAsync(journal.Reader, journal.RecoveredNext, CancellationToken.None).ConfigureAwait(false);
            if (journal.Manifest.Start == default)
                await CompareAsync(journal, state).ConfigureAwait(false);
            return state.Prepared.Count + state.Decided.Count == 0 ? null
                : $"partition {identity.Partition} still has prepared {string.Join(", ", state.Prepared.Keys)} and " +
                    $"decided {string.Join(", ", state.Decided.Keys)}";
        }
        catch (DaybookException e) when (e.Code == ErrorCode.StaleEpoch)
        {
            return e.Message;
        }
    }

    private static async Task CompareAsync(Journal journal, PartitionState recovered)
    {
        var whole = new PartitionState(CommandWindow);
        var replay = new Replay(whole);
        await foreach (var entry in journal.ReadAsync(default, journal.RecoveredNext, CancellationToken.None).ConfigureAwait(false))
            replay.Apply(entry, default);
        var (one, other) = (Describe(recovered), Describe(whole));
        if (!one.SequenceEqual(other))
            throw new SimulationException(
                "invariant: a recovery point and the records after it do not give what all records give. Only the first have " +
                $"{string.Join("; ", one.Except(other))}. Only the second have {string.Join("; ", other.Except(one))}.");
    }

    private static string[] Describe(PartitionState state) =>
    [
        .. state.Streams.All.Where(head => head.Version > 0).OrderBy(head => head.Name, StringComparer.Ordinal)
            .Select(head => $"{head.Name} {head.Version} at {head.Last}, snapshot {head.SnapshotVersion} at {head.Snapshot}"),
        .. state.Commands.InOrder().Select(command => $"{command.Key} at {command.Value}"),
        .. state.Prepared.Values.Select(prepared => $"prepared {prepared.Id} at {prepared.At}"),
        .. state.Decided.Keys.Select(decided => $"decided {decided}"),
    ];
}
