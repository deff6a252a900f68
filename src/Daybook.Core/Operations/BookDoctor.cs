using System.Globalization;
using Daybook.Core.Log;
using Daybook.Ledgers;

namespace Daybook.Core.Operations;

/// <summary>The checks of <c>daybook doctor</c> and <c>daybook repair</c> that look into a book's stores.</summary>
internal static class BookDoctor
{
    private const int MostListed = 5;

    /// <inheritdoc cref="StoreRehearsal.Entry"/>
    public static ReadOnlyMemory<byte> ProbeEntry => StoreRehearsal.Entry;

    /// <inheritdoc cref="ManifestRepair.RunAsync"/>
    public static async ValueTask<bool> ExamineAsync(
        StoredBook book, bool apply, Action<string> report, CancellationToken cancellationToken)
    {
        try
        {
            await BookIdentity.ExpectHereAsync(book.Coordinator, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException promoted) when (promoted.Code == ErrorCode.InvalidArgument)
        {
            report(promoted.Message);
            return false;
        }
        return await new ManifestRepair(book.Ledgers, book.Coordinator, report).RunAsync(apply, cancellationToken).ConfigureAwait(false)
            && await new DerivedRepair(book, report).RunAsync(apply, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Does what a takeover does, with a lease, a record and ledgers that belong to no book.</summary>
    public static async Task RehearseAsync(StoredBook stores, CancellationToken cancellationToken)
    {
        await BookIdentity.ExpectHereAsync(stores.Coordinator, cancellationToken).ConfigureAwait(false);
        await CoordinatorRehearsal.RunAsync(stores.Coordinator, cancellationToken).ConfigureAwait(false);
        await StoreRehearsal.RunAsync(stores.Ledgers, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Describes the side ledgers that the book does not use. It is not sound if data has leaked.</summary>
    /// <returns>Null if there are none.</returns>
    public static async Task<(bool IsSound, string Detail)?> FindLeaksAsync(StoredBook stores, CancellationToken cancellationToken)
    {
        if (await stores.ReadIdAsync(cancellationToken).ConfigureAwait(false) is not { } book)
            return null;
        var (leaked, pending, _) = await LeakSurvey.RunAsync(
            stores.Ledgers, stores.Coordinator, book, static _ => default, cancellationToken).ConfigureAwait(false);
        if (leaked.Count > 0)
            return (leaked.All(ledger => ledger.IsEmpty), $"leaked by interrupted owners: {Describe(leaked)}. A running book of this " +
                "release deletes them soon after it has taken over from an earlier release, and otherwise within a week.");
        return pending.Count == 0 ? null
            : (true, $"being written or deleted, or left for the next owner to delete: {Describe(pending)}");
    }

    /// <summary>Checks that the bookies have every copy of the book's entries, and describes what was checked.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: copies are missing.</exception>
    public static async Task<string> CheckCopiesAsync(StoredBook stores, string root, CancellationToken cancellationToken)
    {
        var audit = await CopyAudit.RunAsync((ICopyChecker)stores.Ledgers, stores, _ => true, cancellationToken)
            .ConfigureAwait(false);
        if (audit.Missing.Count > 0)
            throw new DaybookException(ErrorCode.Unavailable,
                string.Join(" ", audit.Findings.Select(each => $"{each.Subject} {each.Problem}")));
        var found = audit.Ledgers == 0 ? $"there is no book with ledgers at {root} yet"
            : string.Create(CultureInfo.InvariantCulture, $"none is missing in {audit.Ledgers:N0} ledgers");
        return audit.IsSampled
            ? $"{found}, judging by samples: some bookies cannot list their entries. 'daybook ledgers replicate' checks every entry"
            : found;
    }

    private static string Describe(IReadOnlyList<FoundLedger> ledgers) =>
        string.Join(", ", ledgers.Take(MostListed)
            .Select(each => $"ledger {each.Id} ({each.Origin!.Purpose}, {each.Last.Value + 1} entries)"))
        + (ledgers.Count > MostListed ? $", and {ledgers.Count - MostListed} more" : "");
}
