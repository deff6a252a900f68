using Daybook.Core.Model;
using Daybook.Subjects;

namespace Daybook.Core.Features;

/// <summary>Deletes the keys of deleted tenants from a copy of a key store. The target may instead be the store of the book that such a
/// tenant has moved to, which must keep them.</summary>
internal static class DeletedTenantKeys
{
    private const string MovedPrefix = SubjectKeyRing.OwnPrefix + "moved-tenant/";

    /// <summary>Notes in a book's store that a tenant has moved there.</summary>
    public static async Task NoteMovedAsync(ISubjectKeyStore to, string tenant, DateTimeOffset at, CancellationToken cancellationToken) =>
        await to.EraseAsync(MovedPrefix + tenant, at, cancellationToken).ConfigureAwait(false);

    /// <param name="from">The source.</param>
    /// <param name="to">The target.</param>
    /// <param name="deleted">When each of the source's deleted tenants was deleted.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public static async Task DeleteAsync(
        ISubjectKeyStore from, ISubjectKeyStore to, Dictionary<string, DateTimeOffset> deleted, CancellationToken cancellationToken)
    {
        var subjects = new List<string>();
        var moved = new HashSet<string>(StringComparer.Ordinal);
        for (var after = ""; await to.ListAsync(after, cancellationToken).ConfigureAwait(false) is [.., var last] page;
            after = last.Subject)
        {
            var byDeletion = page.ToLookup(key => TenantOf(key.Subject) is { } tenant && deleted.ContainsKey(tenant));
            subjects.AddRange(byDeletion[true].Select(key => key.Subject));
            var known = await from.FindAsync([.. byDeletion[false].Select(key => key.Subject)], cancellationToken).ConfigureAwait(false);
            var own = byDeletion[false].ExceptBy(known.Select(key => key.Subject), key => key.Subject).ToList();
            if (own.Exists(key => key.ForgottenAt is null && !SubjectKeyRing.IsOwn(key.Subject)))
                return; // it serves another book
            moved.UnionWith(own.Select(key => key.Subject));
        }
        foreach (var some in subjects.GroupBy(subject => TenantOf(subject)!).Where(some => !moved.Contains(MovedPrefix + some.Key)))
            await to.DeleteAsync([.. some], deleted[some.Key], cancellationToken).ConfigureAwait(false);
    }

    /// <returns>Null for a subject outside tenants.</returns>
    public static string? TenantOf(string subject) =>
        TenantScope.KeyOf(subject) is var key && TenantScope.IsMarked(key) && key.IndexOf('/') is > 0 and var end
            ? key[TenantScope.Mark.Length..end].ToString()
            : null;
}
