using Daybook.Cli.Books;
using Daybook.Core.Operations;

namespace Daybook.Cli.Diagnosis;

/// <summary>Reports the ledgers on a server that belong to the book, but that it does not use.</summary>
internal static class LeakDoctor
{
    private const string Check = "unused ledgers";

    /// <summary>Call it once the book's stores are known to open.</summary>
    public static async Task RunAsync(Checkup checkup, BookAddress.Stored address, CancellationToken cancellationToken)
    {
        try
        {
            await using var stores = await address.ChooseExisting().Setup.OpenStoresAsync(cancellationToken).ConfigureAwait(false);
            if (await BookDoctor.FindLeaksAsync(stores, cancellationToken).ConfigureAwait(false) is var (isSound, detail))
                checkup.Add(new CheckReport(Check, isSound, detail));
        }
        catch (DaybookException e)
        {
            checkup.Add(new CheckReport(Check, false, e.Message));
        }
    }
}
