using System.Globalization;
using System.Text;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>
/// The record <c>book/partitions</c>: the number of partitions, the placement rule and, for a book that was moved into a cluster that had
/// used its ledger ids, where those ledgers are. All are in one record because every release reads it first: one that does not know
/// relocation or placement fails here, before it can use another book's ledgers or the wrong partition.
/// </summary>
internal sealed record PartitionsRecord(int Count, LedgerRelocation? Relocation = null)
{
    private const int MostPartitions = 4096;
    private const string Placed = " placed ";

    public PartitionsRecord(PartitionMap map, LedgerRelocation? relocation = null) : this(map.Count, relocation) => Placement = map.Rule;

    public PlacementRule Placement { get; private init; } = PlacementRule.Spread;

    /// <summary>Null when there is no book.</summary>
    public static async ValueTask<PartitionsRecord?> ReadAsync(ICoordinator coordinator, CancellationToken cancellationToken) =>
        await coordinator.ReadAsync(BookKeys.Partitions, cancellationToken).ConfigureAwait(false) is { } record
            ? Parse(Encoding.ASCII.GetString(record.Value.Span)) : null;

    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>.</exception>
    public static PartitionsRecord Parse(string text)
    {
        var parts = text.Split(Placed, 2);
        var record = parts[0].Split(' ') switch
        {
            [var count] when Number(count) is > 0 and <= MostPartitions and { } partitions => new PartitionsRecord((int)partitions),
            [var count, "relocated", var last, "to", var start] when Number(count) is > 0 and <= MostPartitions and { } partitions
                && Number(last) is { } highest && Number(start) is { } first && first > highest =>
                new PartitionsRecord((int)partitions, new LedgerRelocation(new LedgerId(highest), first)),
            _ => throw new DaybookException(ErrorCode.Corrupted,
                $"The coordination record '{BookKeys.Partitions}' contains '{text}', which is not a valid partition count."),
        };
        return record with { Placement = PlacementRule.FromStored(parts.ElementAtOrDefault(1)) };
    }

    public PartitionMap ToMap() => new(Count, Placement);

    /// <summary>Creates the record, or checks that the stored one is the same.</summary>
    public async ValueTask EstablishAsync(ICoordinator coordinator, CancellationToken cancellationToken)
    {
        var made = Parse(
            await BookIdentity.ReadOrCreateAsync(coordinator, BookKeys.Partitions, ToString(), cancellationToken).ConfigureAwait(false));
        if (made.Relocation != Relocation)
            throw new DaybookException(ErrorCode.Unavailable, "The book was moved here while it was being opened. Open it again.");
        if (made.Count != Count)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The option {nameof(DaybookOptions)}.{nameof(DaybookOptions.Partitions)} is {Count}, but this book was created with " +
                $"{made.Count}. Set it to {made.Count}, or run 'daybook repartition' to create a book with a different partition count.");
        if (!made.Placement.Equals(Placement))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"This process has the placement rule '{Placement}', but the book was created with '{made.Placement}'. Call " +
                $"UsePlacement(PlacementRule.Parse(\"{made.Placement}\")), or run 'daybook repartition --placement \"{Placement}\"' to " +
                "create a book with the new rule.");
    }

    public byte[] ToBytes() => Encoding.ASCII.GetBytes(ToString());

    public override string ToString() => Count.ToString(CultureInfo.InvariantCulture)
        + (Relocation is { } moved ? string.Create(CultureInfo.InvariantCulture, $" relocated {moved.Last.Value} to {moved.Start}") : "")
        + (Placement.IsSpread ? "" : Placed + Placement);

    private static long? Number(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}

/// <summary>Where a store keeps the ledgers that a book brought along. Ledgers created later have the same id in book and store.</summary>
/// <param name="Last">The highest ledger id that the book had used when it came.</param>
/// <param name="Start">The store's id for the book's ledger 0; the others follow.</param>
internal sealed record LedgerRelocation(LedgerId Last, long Start)
{
    public LedgerId InStore(LedgerId ledger) => ledger.Value >= 0 && ledger.Value <= Last.Value ? new(Start + ledger.Value) : ledger;

    /// <summary>Null for a ledger that had its id before the book came, and so is not the book's.</summary>
    public LedgerId? InBook(LedgerId stored) =>
        stored.Value >= Start && stored.Value - Start <= Last.Value ? new LedgerId(stored.Value - Start)
        : stored.Value > Last.Value ? stored : null;
}
