using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Deletes the keys of a tenant's data subjects, with their names.</summary>
internal static class TenantKeys
{
    public static async Task<bool> ExistAsync(CheckedBook book, TenantScope scope, CancellationToken cancellationToken) =>
        book.Models.Now.Codec.Personal.Keys is { } keys
        && await TenantSubjects.ListAsync(keys.Store, scope, cancellationToken).ConfigureAwait(false) is { Count: > 0 };

    /// <summary>Call it before the tenant's events are removed: its keys may be the only ones that identify the right store.</summary>
    public static ValueTask CheckStoreAsync(CheckedBook book, CancellationToken cancellationToken) =>
        book.Models.Now.Codec.Personal.Keys?.CheckStoreAsync(cancellationToken) ?? default;

    /// <summary>Call it once the tenant's events are gone: a check of the key store would otherwise report the keys as lost.</summary>
    public static async Task DeleteAsync(CheckedBook book, TenantScope scope, DateTimeOffset at, CancellationToken cancellationToken)
    {
        if (book.Models.Now.Codec.Personal.Keys is not { } keys)
            return;
        await keys.CheckStoreAsync(cancellationToken).ConfigureAwait(false); // the wrong store has nothing to delete either
        if (await TenantSubjects.ListAsync(keys.Store, scope, cancellationToken).ConfigureAwait(false) is not { Count: > 0 } subjects)
            return;
        await keys.NoteDeletedAsync(scope, at, cancellationToken).ConfigureAwait(false);
        await keys.Store.DeleteAsync(subjects, at, cancellationToken).ConfigureAwait(false);
        keys.Clear();
    }
}
