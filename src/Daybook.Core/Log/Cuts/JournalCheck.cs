using Daybook.Coordination;
using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>Verifies stored journals: their checksums, their recovery points, and that their transactions have ended.</summary>
internal static class JournalCheck
{
    private const int CommandWindow = 250_000;
    private const int Attempts = 60;

    /// <summary>Reads every entry of a ledger, and verifies its frame if the ledger belongs to a journal. Derived ledgers are left to
    /// <see cref="VerifyDerivedAsync"/>.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>.</exception>
    public static async ValueTask VerifyLedgerAsync(ILedgerStore ledgers, LedgerId ledger, CancellationToken cancellationToken)
    {
        var reader = await ledgers.OpenAsync(ledger, cancellationToken).ConfigureAwait(false);
        if (IsDerived(reader.Metadata.Span))
            return;
        var isOfJournal = LedgerOrigin.TryRead(reader.Metadata.Span) is { Purpose: not LedgerPurpose.Plugin };
        await foreach (var entry in reader.ReadAsync(new EntryId(0), reader.LastAddConfirmed, cancellationToken).ConfigureAwait(false))
        {
            if (isOfJournal)
                JournalReader.Verified(ledger, entry);
        }
    }

    /// <summary>Whether a ledger was written as a link of a journal, as opposed to derived from links.</summary>
    public static bool IsLink(ReadOnlySpan<byte> metadata) => LedgerOrigin.TryRead(metadata) is { Purpose: LedgerPurpose.Journal };

    /// <summary>Whether a ledger is a run, a recovery point or has summaries.</summary>
    public static bool IsDerived(ReadOnlySpan<byte> metadata) => LedgerOrigin.TryRead(metadata)?.Purpose.IsDerived() == true;

    /// <summary>Whether a ledger is a link that was begun at level 0.4.0 or later. No release that mixed the ledgers of two histories in a
    /// backup can have copied it.</summary>
    public static bool IsRecentLink(ReadOnlySpan<byte> metadata) =>
        LedgerOrigin.TryRead(metadata) is { Purpose: LedgerPurpose.Journal, Level: not null };

    /// <summary>Whether the same process wrote this ledger in two histories of a book, given that its id and metadata are equal. Its token
    /// shows that. So does, for an older run of heads, a command of its owner or a later one that both histories have.</summary>
    /// <param name="metadata">The ledger's metadata.</param>
    /// <param name="sharedLink">The metadata of a link with such a command; empty if none is known.</param>
    public static bool HasOneWriter(ReadOnlySpan<byte> metadata, ReadOnlySpan<byte> sharedLink) =>
        LedgerOrigin.TryRead(metadata) is { } origin
        && (origin.Token is not null || (origin.Purpose == LedgerPurpose.Heads && LedgerOrigin.TryRead(sharedLink) is { } link
            && link.Partition == origin.Partition && link.Epoch >= origin.Epoch));

    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: the entry does not match its checksum.</exception>
    public static void VerifyEntry(LedgerId ledger, LedgerEntry entry) => EntryFrame.Open(entry.Data.Span, ledger, entry.Id);

    /// <summary>Reads the derived ledgers that a book uses, and reports the damaged ones to their owners.</summary>
    /// <returns>The finding and the remedy for each of those.</returns>
    public static async ValueTask<Dictionary<LedgerId, string>> VerifyDerivedAsync(StoredBook book, CancellationToken cancellationToken) =>
        (await new DerivedCheck(book).RunAsync(cancellationToken).ConfigureAwait(false))
            .ToDictionary(damage => damage.Ledger, damage => damage.Message);

    /// <summary>Whether an entry of a link records a command, with its id and time.</summary>
    public static bool HasCommand(LedgerId ledger, LedgerEntry entry) =>
        CutRecord.In(JournalReader.Verified(ledger, entry)).Exists(record => record.Time is not null);

    /// <summary>The offset of a link's first record and the one after its last; null if it is empty.</summary>
    public static async ValueTask<(JournalOffset First, JournalOffset Next)?> ReadSpanAsync(
        ILedgerStore ledgers, LedgerId ledger, CancellationToken cancellationToken)
    {
        var reader = await ledgers.OpenAsync(ledger, cancellationToken).ConfigureAwait(false);
        if (reader.LastAddConfirmed == EntryId.None)
            return null;
        var first = await reader.ReadAsync(new EntryId(0), cancellationToken).ConfigureAwait(false);
        var last = await reader.ReadAsync(reader.LastAddConfirmed, cancellationToken).ConfigureAwait(false);
        return (JournalReader.Verified(ledger, first).Frame.First, JournalReader.Verified(ledger, last).Frame.Next);
    }

    /// <summary>
    /// Takes each partition over, as another process would, until all its transactions have ended (invariants T1, T7). Also checks that
    /// a replay from its recovery point gives the same state as a replay of all records (J6), and the rules of
    /// <see cref="ChainCheck"/>. For a book that gets no more commands.
    /// </summary>
    /// <param name="ledgers">The book's ledgers.</param>
    /// <param name="coordinator">Its records.</param>
    /// <param name="partitions">The number of its partitions.</param>
    /// <param name="scheduler">Runs the takeovers.</param>
    /// <param name="time">Measures the pauses between them.</param>
    /// <returns>The first violation; null if there is none.</returns>
    public static async Task<string?> FindViolationAsync(
        ILedgerStore ledgers, ICoordinator coordinator, int partitions, Scheduler scheduler, TimeProvider time)
    {
        var book = await BookIdentity.EstablishAsync(coordinator, scheduler.NewRandom(), CancellationToken.None).ConfigureAwait(false);
        var rule = await StoredBook.ReadPlacementAsync(coordinator, CancellationToken.None).ConfigureAwait(false) ?? PlacementRule.Spread;
        for (var partition = 0; partition < partitions; partition++)
        {
            var identity = new JournalIdentity(book, partitions, new PartitionId(partition)) { Placement = rule };
            for (var attempt = 1; await InspectAsync(
                new JournalTakeover(ledgers, coordinator, identity, scheduler), identity.Partition, scheduler)
                .ConfigureAwait(false) is var (problem, isTransient); attempt++)
            {
                if (!isTransient || attempt == Attempts)
                    return problem;
                await scheduler.DelayAsync(TimeSpan.FromSeconds(1), time).ConfigureAwait(false);
            }
        }
        return null;
    }

    private static async Task<(string Problem, bool IsTransient)?> InspectAsync(
        JournalTakeover takeover, PartitionId partition, Scheduler scheduler)
    {
        try
        {
            var journal = await takeover.RunAsync(new Epoch(1), CancellationToken.None).ConfigureAwait(false);
            await using var ending = journal.ConfigureAwait(false);
            var recovery = new PartitionRecovery(CommandWindow, warning => throw warning);
            var state = await recovery.RunAsync(journal.Reader, journal.RecoveredNext, CancellationToken.None).ConfigureAwait(false);
            if (journal.Manifest.Start == default && await CompareAsync(journal, state, scheduler).ConfigureAwait(false) is { } difference)
                return (difference, false);
            return state.Prepared.Count + state.Decided.Count == 0 ? null
                : ($"partition {partition} still has prepared {string.Join(", ", state.Prepared.Keys)} and " +
                    $"decided {string.Join(", ", state.Decided.Keys)}", true);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.StaleEpoch)
        {
            return (e.Message, true);
        }
    }

    private static async Task<string?> CompareAsync(Journal journal, PartitionState recovered, Scheduler scheduler)
    {
        var whole = new PartitionState(CommandWindow);
        var (replay, chains) = (new Replay(whole), new ChainCheck());
        await foreach (var entry in journal.ReadAsync(default, journal.RecoveredNext, CancellationToken.None).ConfigureAwait(false))
        {
            replay.Apply(entry, default);
            chains.Add(entry);
        }
        using var heads = new OpenHeads(journal.Reader.Store, () => journal.Manifest.Heads, HeadMemory.Default(scheduler));
        var stored = await heads.ListAsync(recovered.Streams, "", CancellationToken.None).ToListAsync().ConfigureAwait(false);
        var (one, other) = (Describe(recovered, stored), Describe(whole, whole.Streams.Unstored(new NameRange("", null, int.MaxValue))));
        return one.SequenceEqual(other) ? chains.Violation
            : "a recovery point and the records after it give a different result than a full replay. Only the recovery point gives " +
                $"{string.Join("; ", one.Except(other))}. Only the full replay gives {string.Join("; ", other.Except(one))}.";
    }

    private static string[] Describe(PartitionState state, List<NamedHead> streams) =>
    [
        .. streams.Select(stream => $"{stream.Name} {stream.Head.View}"),
        .. state.Commands.InOrder().Select(command => $"{command.Key} at {command.Value}"),
        .. state.Prepared.Values.Select(prepared => $"prepared {prepared.Id} at {prepared.At}, follower: {prepared.IsFollower}"),
        .. state.Decided.Select(decided => $"decided {decided.Key} with {string.Join(", ", decided.Value)}").Order(StringComparer.Ordinal),
    ];
}
