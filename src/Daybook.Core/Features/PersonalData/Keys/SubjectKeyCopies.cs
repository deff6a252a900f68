using Daybook.Core.Features;

namespace Daybook.Subjects;

/// <summary>Copies the keys of data subjects from one store to another, for a backup of them, or for a book that moves.</summary>
public static class SubjectKeyCopies
{
    /// <summary>
    /// Copies all keys as they are stored, so those that are encrypted themselves stay so. A subject that either store knows as forgotten
    /// is forgotten in the written one, and the subjects of deleted tenants are deleted there. Both may be in use.
    /// What comes during the call may be missing; the next call copies it.
    /// </summary>
    /// <param name="from">Is read.</param>
    /// <param name="to">Is written.</param>
    /// <param name="cancellationToken">Stops between two keys; call it again to go on.</param>
    /// <returns>How many subjects there were.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: <paramref name="to"/> has another key for a subject, so
    /// it belongs to another book.</exception>
    public static async ValueTask<int> CopyToAsync(this ISubjectKeyStore from, ISubjectKeyStore to,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(from);
        ArgumentNullException.ThrowIfNull(to);
        var count = 0;
        for (var after = ""; await from.ListAsync(after,
            cancellationToken).ConfigureAwait(false) is { Count: > 0 } keys; after = keys[^1].Subject)
        {
            await CopyAsync([.. keys.Where(key => key.ForgottenAt is null)], to, cancellationToken).ConfigureAwait(false);
            count += keys.Count(key => !SubjectKeyRing.IsOwn(key.Subject));
        }
        for (var done = 0; await from.ForgottenAsync(done,
            cancellationToken).ConfigureAwait(false) is { Count: > 0 } forgotten; done += forgotten.Count)
        {
            foreach (var key in forgotten)
            {
                if (!key.Subject.StartsWith(SubjectKey.DeletedPrefix, StringComparison.Ordinal)) // each store numbers its own
                    await to.EraseAsync(key.Subject, key.ForgottenAt!.Value, cancellationToken).ConfigureAwait(false);
            }
        }
        await TenantSubjects.DeleteMarkedAsync(to, cancellationToken).ConfigureAwait(false);
        return count;
    }

    private static async ValueTask CopyAsync(IReadOnlyCollection<SubjectKey> keys, ISubjectKeyStore to, CancellationToken cancellationToken)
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
    }
}
