using Daybook.Cli.Books;
using Daybook.Core.Log;

namespace Daybook.Cli.Diagnosis;

/// <summary>Reports the damaged runs, summaries and recovery points of a book on a server.</summary>
internal static class DerivedDoctor
{
    private const string Check = "derived data";

    /// <summary>Call it once the book's stores are known to open.</summary>
    public static async Task RunAsync(Checkup checkup, BookAddress.Stored address, CancellationToken cancellationToken)
    {
        try
        {
            await using var stores = await address.ChooseExisting().Setup.OpenStoresAsync(cancellationToken).ConfigureAwait(false);
            foreach (var (_, finding) in await JournalCheck.VerifyDerivedAsync(stores, cancellationToken).ConfigureAwait(false))
                checkup.Add(new CheckReport(Check, false, finding));
        }
        catch (DaybookException e)
        {
            checkup.Add(new CheckReport(Check, false, e.Message));
        }
    }
}
