using Daybook.Core.Model;
using Daybook.Subjects;

namespace Daybook.Core.Features;

/// <summary>The data subjects of a deleted tenant in a key store. A forgotten entry of the book's own stands for them all, so that a copy
/// of the store loses them too when it is refreshed.</summary>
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

    /// <summary>Deletes the subjects of all tenants that a store has marked.</summary>
    public static async Task DeleteMarkedAsync(ISubjectKeyStore store, CancellationToken cancellationToken)
    {
        var marks = new List<SubjectKey>();
        for (var done = 0; await store.ForgottenAsync(done, cancellationToken).ConfigureAwait(false) is { Count: > 0 } forgotten;
            done += forgotten.Count)
            marks.AddRange(forgotten.Where(key => !MarkedBy(key.Subject).IsNone));
        if (marks.Count > 0 && await ListAsync(store, marks.ConvertAll(key => MarkedBy(key.Subject)), cancellationToken)
            .ConfigureAwait(false) is { Count: > 0 } subjects)
            await store.DeleteAsync(subjects, marks[^1].ForgottenAt!.Value, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Lists the subjects of some tenants, forgotten ones included.</summary>
    public static async Task<List<string>> ListAsync(
        ISubjectKeyStore store, IReadOnlyCollection<TenantScope> scopes, CancellationToken cancellationToken)
    {
        var subjects = new List<string>();
        for (var after = ""; await store.ListAsync(after, cancellationToken).ConfigureAwait(false) is { Count: > 0 } keys;
            after = keys[^1].Subject)
            subjects.AddRange(keys.Select(key => key.Subject).Where(subject => scopes.Any(scope => Contains(scope, subject))));
        return subjects;
    }
}
