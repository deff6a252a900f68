using System.ComponentModel;

namespace Daybook;

/// <summary>Forwards to <see cref="BookAdmin"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class UniqueValuesExtensions
{
    /// <summary>Use <see cref="BookAdmin.BackfillUniqueValuesAsync"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static async ValueTask<UniqueBackfill> BackfillUniqueValuesAsync(
        this IDaybook book, CancellationToken cancellationToken = default) =>
        await book.Admin.BackfillUniqueValuesAsync(cancellationToken).ConfigureAwait(false);
}
