using Daybook.Core.Log;

namespace Daybook;

/// <summary>Opens the stores that a builder has chosen, without starting a book on them.</summary>
internal static class ChosenStores
{
    public static ValueTask<StoredBook> OpenAsync(DaybookBuilder builder, CancellationToken cancellationToken) => StoredBook.AttachAsync(
        token => DaybookBuilder.Chosen(builder.Ledgers, "ledgers")(token),
        token => DaybookBuilder.Chosen(builder.Coordinator, "coordinator")(token), cancellationToken);
}
