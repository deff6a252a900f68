using Daybook.Cli.Books;
using Daybook.Cli.Upgrades;
using Daybook.Core.Operations;

namespace Daybook.Cli.Diagnosis;

/// <summary>Mentions a book that has a placement rule or is below the newest level, and reports older processes that can no longer run on
/// it.</summary>
internal static class LevelDoctor
{
    private const string Check = "level";

    /// <summary>Call it once the book's stores are known to open.</summary>
    public static async Task RunAsync(Checkup checkup, BookAddress.Stored address, CancellationToken cancellationToken)
    {
        try
        {
            var (layout, status) = await ReadAsync(address, cancellationToken).ConfigureAwait(false);
            if (layout is { Placement.IsSpread: false })
                checkup.Add(new CheckReport("placement", true, $"The book has {layout}."));
            if (status is { IsFinalized: false })
                checkup.Add(new CheckReport(Check, !status.IsFinalizing, UpgradeCommands.Describe(status)));
            else if (status is { OlderProcesses: [_, ..] older })
                checkup.Add(new CheckReport(Check, false,
                    $"The book is at level {status.Level}, but an older release is running: {string.Join(", ", older)}. Stop it."));
        }
        catch (DaybookException e)
        {
            checkup.Add(new CheckReport(Check, false, e.Message));
        }
    }

    /// <returns>Nulls if there is no book yet.</returns>
    private static async Task<(BookLayout? Layout, UpgradeStatus? Status)> ReadAsync(
        BookAddress.Stored address, CancellationToken cancellationToken)
    {
        var book = await AttachedBook.OpenAsync(address, cancellationToken).ConfigureAwait(false);
        await using var operations = BookOperations.Of(book.Stored, null, book.ExpectReadableAsync);
        return await BookLayout.ReadAsync(book.Coordinator, cancellationToken).ConfigureAwait(false) is { } layout
            ? (layout, await operations.QueryAsync<UpgradeStatus>(cancellationToken).ConfigureAwait(false))
            : default;
    }
}
