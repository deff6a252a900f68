using Daybook.Core.Model;
using Daybook.Subjects;

namespace Daybook.Core.Features;

/// <summary>The data subjects of a deleted tenant in a key store. A forgotten entry of the book's own stands for them all, and tells
/// other processes to drop their cached keys.</summary>
internal static class TenantSubjects
{
    private const string MarkPrefix = SubjectKeyRing.OwnPrefix + "deleted-tenant/";

    /// <summary>The name of that entry.</summary>
    public static string MarkOf(TenantScope scope) => MarkPrefix + scope.Tenant;

    /// <summary>The tenant that an entry stands for; none for other entries.</summary>
    public static TenantScope MarkedBy(string subject) =>
        subject.StartsWith(MarkPrefix, StringComparison.Ordinal) && TenantScope.IsName(subject.AsSpan(MarkPrefix.Length))
            ? TenantScope.Named(subject[MarkPrefix.Length..])
            : default;

    public static bool Contains(TenantScope scope, string subject) =>
        TenantScope.KeyOf(subject).StartsWith(scope.Prefix, StringComparison.Ordinal);

    /// <summary>Lists the subjects of a tenant, forgotten ones included.</summary>
    public static async Task<List<string>> ListAsync(ISubjectKeyStore store, TenantScope scope, CancellationToken cancellationToken)
    {
        var subjects = new List<string>();
        for (var after = ""; await store.ListAsync(after, cancellationToken).ConfigureAwait(false) is { Count: > 0 } keys;
            after = keys[^1].Subject)
            subjects.AddRange(keys.Select(key => key.Subject).Where(subject => Contains(scope, subject)));
        return subjects;
    }
}
