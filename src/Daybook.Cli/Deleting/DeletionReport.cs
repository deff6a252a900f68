using System.Globalization;
using Daybook.Cli.Books;
using Daybook.Embedded;

namespace Daybook.Cli.Deleting;

/// <summary>What <c>daybook delete</c> finds at a location.</summary>
/// <param name="Id">The book's id.</param>
/// <param name="State">Whether it is current, ended, incomplete or deleted.</param>
/// <param name="Ledgers">How many ledgers are to be deleted.</param>
/// <param name="Records">How many coordination records are to be deleted.</param>
/// <param name="Kept">Describes what stays.</param>
internal sealed record DeletionReport(Guid Id, string State, int Ledgers, int Records, IReadOnlyList<string> Kept)
{
    /// <summary>Opens the book read-only, so that neither a dry run nor a refusal changes a folder.</summary>
    public static async Task<DeletionReport> ReadAsync(
        BookAddress.Stored address, Guid? id, string? ledgerName, CancellationToken cancellationToken)
    {
        await using var book = await AttachedBook.OpenAsync(address, cancellationToken).ConfigureAwait(false);
        var plan = await book.Stored.PlanDeletionAsync(id, ledgerName, cancellationToken).ConfigureAwait(false);
        List<string> kept = [$"read models and keys of personal data{DefaultPlaces(address)}", "backups"];
        if (plan.UnderRoot is { } root)
            kept.Add($"offloaded ledgers under '{root}' in the under-store");
        if (plan.OtherLedgers > 0)
            kept.Add(string.Create(CultureInfo.InvariantCulture, $"{plan.OtherLedgers:N0} ledgers of the same name that others may own"));
        return new(plan.Id, plan.State, plan.Ledgers, plan.Records, kept);
    }

    public IEnumerable<string> Lines() =>
    [
        $"Book: {Id}",
        $"State: {State}" + State switch
        {
            "current" => " (it has not moved, so this may be the only copy of its events)",
            "ended" => " (it was promoted or repartitioned)",
            "incomplete" => " (its restore has not finished)",
            _ => "",
        },
        string.Create(CultureInfo.InvariantCulture, $"To delete: {Ledgers:N0} ledgers and {Records:N0} coordination records"),
        .. Kept.Select(each => $"Kept: {each}"),
    ];

    private static string DefaultPlaces(BookAddress.Stored address) => address switch
    {
        BookAddress.InFolder => $", by default in the files '{ReadOnlyFolder.ReadModelsFile}' and '{ReadOnlyFolder.KeysFile}'",
        BookAddress.InPostgres { Database.Options: var names } => $", by default in the schemas '{names.Schema}' and '{names.KeysSchema}'",
        _ => "",
    };
}
