namespace Daybook.Subjects;

/// <summary>
/// Stores the keys that encrypt personal data, one for each person (data subject). Erasing a key makes that person's data unreadable, so
/// keep this store separate from the events and their backups.
/// </summary>
/// <remarks>
/// Implementations must be thread-safe. A call that fails with <see cref="ErrorCode.Unavailable"/> is retried, even if it may have taken
/// effect.
/// </remarks>
public interface ISubjectKeyStore
{
    /// <summary>Whether other processes use this store. If true, the book polls it for erased keys.</summary>
    bool IsShared { get; }

    /// <summary>Looks up the encryption keys of the given people (data subjects).</summary>
    /// <returns>The entries that exist, including erased ones, in any order.</returns>
    ValueTask<IReadOnlyList<SubjectKey>> FindAsync(IReadOnlyCollection<string> subjects, CancellationToken cancellationToken = default);

    /// <summary>
    /// Stores encryption keys for people (data subjects) who have none yet. The keys are durable when the call completes.
    /// </summary>
    /// <returns>The stored entry of each subject, in any order. An existing or erased key is never replaced.</returns>
    ValueTask<IReadOnlyList<SubjectKey>> AddAsync(IReadOnlyCollection<SubjectKey> keys, CancellationToken cancellationToken = default);

    /// <summary>
    /// Erases a person's encryption key from all of the store's files, and records the erasure even if there was no key. The change is
    /// durable when the call completes.
    /// </summary>
    /// <returns>The subject's entry. If it was already forgotten, the entry keeps the original time.</returns>
    ValueTask<SubjectKey> EraseAsync(string subject, DateTimeOffset at, CancellationToken cancellationToken = default);

    /// <summary>
    /// Deletes the given people's encryption keys and identifiers from all of the store's files, when their tenant is deleted. The change
    /// is durable when the call completes.
    /// </summary>
    /// <remarks>
    /// A forgotten subject keeps its place in <see cref="ForgottenAsync"/>, as <c>daybook.keys/removed-</c> and its number, from 1.
    /// </remarks>
    /// <param name="subjects">The subjects. Those that the store does not have are ignored.</param>
    /// <param name="at">When the tenant was deleted.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    ValueTask DeleteAsync(IReadOnlyCollection<string> subjects, DateTimeOffset at, CancellationToken cancellationToken = default);

    /// <summary>
    /// Returns one page of the stored encryption keys, ordered by the identifier of the person that each belongs to. Erased keys are
    /// included as empty entries.
    /// </summary>
    /// <remarks>The order is stable. It is used to copy a store.</remarks>
    /// <param name="after">The last name of the previous page; empty for the first page.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>The next page; empty at the end.</returns>
    ValueTask<IReadOnlyList<SubjectKey>> ListAsync(string after, CancellationToken cancellationToken = default);

    /// <summary>Lists the people (data subjects) whose encryption keys were erased, in the order of erasure.</summary>
    /// <param name="after">The number of entries to skip.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    ValueTask<IReadOnlyList<SubjectKey>> ForgottenAsync(int after, CancellationToken cancellationToken = default);

    /// <summary>Counts the people (data subjects) whose encryption keys were erased.</summary>
    /// <remarks>
    /// Each process calls this on a shared store at startup. The default implementation lists all of them, so override it if there can be
    /// many.
    /// </remarks>
    /// <param name="cancellationToken">Stops reading.</param>
    async ValueTask<int> CountForgottenAsync(CancellationToken cancellationToken = default) =>
        (await ForgottenAsync(0, cancellationToken).ConfigureAwait(false)).Count;
}

/// <summary>The key that encrypts one person's (data subject's) personal data.</summary>
/// <param name="Subject">Identifies the person whose data this key encrypts, such as <c>customer/17</c>.</param>
/// <param name="Key">The key material, up to 100 bytes that the store must not interpret; empty after the key is erased.</param>
/// <param name="ForgottenAt">When the key was erased; null if it still exists.</param>
public sealed record SubjectKey(string Subject, ReadOnlyMemory<byte> Key, DateTimeOffset? ForgottenAt = null)
{
    /// <summary>Begins the new name of a forgotten subject that was deleted. Its number among the forgotten ones follows.</summary>
    internal const string DeletedPrefix = "daybook.keys/removed-";

    /// <summary>False when the store has neither a key nor a note that it was erased.</summary>
    internal bool IsThere => !Key.IsEmpty || ForgottenAt is not null;
}
