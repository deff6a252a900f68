using Daybook.Core.Operations;
using Daybook.Ledgers;

namespace Daybook.Cli.Ledgers;

/// <summary>A <see cref="LedgerReport"/> as <c>daybook ledgers list</c> shows it. The last three members are null for a ledger in a folder
/// or an under-store.</summary>
internal sealed record LedgerRow(
    int Partition, long Ledger, long First, long Entries, bool IsClosed, IReadOnlyList<string>? Bookies, IReadOnlyList<string>? Gone,
    long? MissingCopies)
{
    public static LedgerRow Of(LedgerReport report, ILedgerReader reader)
    {
        var fragments = report.Fragments.Count > 0 ? FragmentRow.AllOf(report) : null;
        return new LedgerRow(
            report.Link.Partition, report.Ledger.Value, report.Link.First, reader.LastAddConfirmed.Value + 1, reader.IsClosed,
            fragments?.SelectMany(each => each.Bookies).Distinct().ToList(), fragments?.SelectMany(each => each.Gone).Distinct().ToList(),
            fragments?.Sum(each => each.MissingCopies));
    }
}

/// <summary>A fragment as <c>daybook ledgers show</c> shows it. A bookie that is gone is not also listed as lacking.</summary>
internal sealed record FragmentRow(
    long First, IReadOnlyList<string> Bookies, IReadOnlyList<string> Gone, IReadOnlyList<string> Lacking, long MissingCopies)
{
    public static List<FragmentRow> AllOf(LedgerReport report) => [.. report.Fragments.Select(each => new FragmentRow(
        each.First.Value, each.Ensemble, each.Gone, [.. report.Lacking(each).Except(each.Gone)],
        report.Missing[each.First].Sum(copies => copies.Entries)))];
}
