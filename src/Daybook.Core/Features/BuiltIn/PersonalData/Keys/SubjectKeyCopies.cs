using Daybook.Core.Features;

namespace Daybook.Subjects;

/// <summary>Copies the encryption keys for personal data from one store to another, to back them up or to move a book.</summary>
public static class SubjectKeyCopies
{
    /// <summary>
    /// Copies the encryption keys for personal data to another key store, for example as a backup. Keys that are themselves stored
    /// encrypted stay encrypted.
    /// </summary>
    /// <remarks>
    /// Keys are copied as they are stored. A subject that is forgotten in either store is forgotten in the target. Both stores may be in
    /// use; keys that are created during the call may be left for the next call. The keys of a deleted tenant are deleted in the
    /// target too, unless it has keys of another book, or the tool has moved the tenant there.
    /// </remarks>
    /// <param name="from">The source.</param>
    /// <param name="to">The target.</param>
    /// <param name="cancellationToken">Cancels the copy. Call the method again to complete it.</param>
    /// <returns>The number of subjects in the source.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: <paramref name="to"/> has a different key for a subject,
    /// so it belongs to another book.</exception>
    public static async ValueTask<int> CopyToAsync(this ISubjectKeyStore from, ISubjectKeyStore to,
        CancellationToken cancellationToken = default) =>
        (await CopySomeAsync(from, to, _ => true, cancellationToken).ConfigureAwait(false)).Subjects;

    /// <summary>Copies the keys of the subjects that a condition selects.</summary>
    /// <returns>How many there are, and how many of their keys the target did not take because it has forgotten the subject.</returns>
    internal static async ValueTask<(int Subjects, int Dropped)> CopySomeAsync(
        ISubjectKeyStore from, ISubjectKeyStore to, Func<string, bool> includes, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(from);
        ArgumentNullException.ThrowIfNull(to);
        var (count, dropped) = (0, 0);
        for (var after = ""; await from.ListAsync(after,
            cancellationToken).ConfigureAwait(false) is { Count: > 0 } keys; after = keys[^1].Subject)
        {
            var chosen = keys.Where(key => includes(key.Subject)).ToList();
            if (chosen.Count > 0)
                dropped += await CopyAsync(chosen.FindAll(key => key.ForgottenAt is null), to, cancellationToken).ConfigureAwait(false);
            count += chosen.Count(key => !SubjectKeyRing.IsOwn(key.Subject));
        }
        var deleted = new Dictionary<string, DateTimeOffset>(StringComparer.Ordinal);
        for (var done = 0; await from.ForgottenAsync(done,
            cancellationToken).ConfigureAwait(false) is { Count: > 0 } forgotten; done += forgotten.Count)
        {
            foreach (var key in forgotten.Where(key => includes(key.Subject)))
            {
                if (TenantSubjects.MarkedBy(key.Subject).Tenant is { } tenant)
                    deleted[tenant] = key.ForgottenAt!.Value;
                if (!key.Subject.StartsWith(SubjectKey.DeletedPrefix, StringComparison.Ordinal)) // each store numbers its own
                    await to.EraseAsync(key.Subject, key.ForgottenAt!.Value, cancellationToken).ConfigureAwait(false);
            }
        }
        if (deleted.Count > 0)
            await DeletedTenantKeys.DeleteAsync(from, to, deleted, cancellationToken).ConfigureAwait(false);
        return (count, dropped);
    }

    /// <summary>Copies keys into the store of another book. If all belong to one tenant, that store notes the move, so that a later copy
    /// does not delete them.</summary>
    /// <inheritdoc cref="CopySomeAsync" path="/returns"/>
    internal static async ValueTask<(int Subjects, int Dropped)> MoveSomeAsync(
        ISubjectKeyStore from, ISubjectKeyStore to, Func<string, bool> includes, DateTimeOffset at, CancellationToken cancellationToken)
    {
        var tenants = new HashSet<string?>(StringComparer.Ordinal);
        var copied = await CopySomeAsync(from, to, Note, cancellationToken).ConfigureAwait(false);
        if (tenants.ToArray() is [{ } moved])
            await DeletedTenantKeys.NoteMovedAsync(to, moved, at, cancellationToken).ConfigureAwait(false);
        return copied;

        bool Note(string subject)
        {
            if (includes(subject) && !SubjectKeyRing.IsOwn(subject))
                tenants.Add(DeletedTenantKeys.TenantOf(subject));
            return includes(subject);
        }
    }

    /// <returns>How many of the subjects are forgotten in the target.</returns>
    private static async ValueTask<int> CopyAsync(List<SubjectKey> keys, ISubjectKeyStore to, CancellationToken cancellationToken)
    {
        var kept = (await to.AddAsync(keys, cancellationToken).ConfigureAwait(false)).ToDictionary(key => key.Subject,
            StringComparer.Ordinal);
        // A book that was used without its keys has made a new one for unique values. It backfills them when it finds another.
        foreach (var key in keys.Where(key => !SubjectKeyRing.IsOwn(key.Subject)))
        {
            if (kept[key.Subject] is { ForgottenAt: null } other && !other.Key.Span.SequenceEqual(key.Key.Span))
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"The data subject '{key.Subject}' has another key in the target store. That store belongs to another book; copy the " +
                    "keys to a separate store.");
        }
        return kept.Values.Count(key => key.ForgottenAt is not null);
    }
}
