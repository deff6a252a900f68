namespace Daybook.Core.Log;

/// <summary>A side ledger with the summaries of all records between two offsets. A manifest lists them in order; there may be gaps.
/// </summary>
/// <param name="Ledger">The ledger, which is closed.</param>
/// <param name="From">The first record.</param>
/// <param name="End">The offset after the last. What the ledger says beyond it belongs to a history that was cut off.</param>
internal sealed record SummaryLedger(LedgerId Ledger, JournalOffset From, JournalOffset End)
{
    /// <summary>Whether these could have been written; JSON allows much else.</summary>
    public static bool AreValid(IReadOnlyList<SummaryLedger> ledgers) => ledgers.All(each => each is not null && each.From <= each.End)
        && ledgers.Zip(ledgers.Skip(1)).All(pair => pair.First.End <= pair.Second.From);

    /// <summary>The list for a journal that ends at an offset. Ledgers that are left without records stay in it, for their owner to
    /// delete.</summary>
    public static IReadOnlyList<SummaryLedger>? UpTo(IReadOnlyList<SummaryLedger>? ledgers, JournalOffset end) => ledgers?
        .Select(each => each.End <= end ? each : each with { From = each.From < end ? each.From : end, End = end }).ToList();

    /// <summary>The list for a copy of a journal that ends at an offset.</summary>
    public static IReadOnlyList<SummaryLedger>? Before(IReadOnlyList<SummaryLedger>? ledgers, JournalOffset end) =>
        ListOf((UpTo(ledgers, end) ?? []).Where(each => each.From < each.End));

    /// <summary>The form in a manifest: null for none.</summary>
    public static IReadOnlyList<SummaryLedger>? ListOf(IEnumerable<SummaryLedger> ledgers) =>
        ledgers.OrderBy(each => each.From.Value).ToList() is [_, ..] all ? all : null;

    /// <summary>How many of its records a journal with a start still has.</summary>
    public long RecordsFrom(JournalOffset start) => Math.Max(0, End.Value - Math.Max(From.Value, start.Value));
}
