using System.ComponentModel;

namespace Daybook;

/// <summary>Forwards to <see cref="BookAdmin"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ReactionExtensions
{
    /// <summary>Use <see cref="BookAdmin.RetireReactionAsync"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static async ValueTask RetireReactionAsync(
        this IDaybook book, string name, CancellationToken cancellationToken = default) =>
        await book.Admin.RetireReactionAsync(name, cancellationToken).ConfigureAwait(false);
}
