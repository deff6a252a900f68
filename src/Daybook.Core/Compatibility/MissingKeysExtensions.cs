using System.ComponentModel;

namespace Daybook;

/// <summary>Forwards to <see cref="BookAdmin"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class MissingKeysExtensions
{
    /// <summary>Use <see cref="BookAdmin.FindMissingSubjectKeysAsync"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static async ValueTask<IReadOnlyList<StreamId>> FindMissingSubjectKeysAsync(
        this IDaybook book, CancellationToken cancellationToken = default) =>
        await book.Admin.FindMissingSubjectKeysAsync(cancellationToken).ConfigureAwait(false);
}
