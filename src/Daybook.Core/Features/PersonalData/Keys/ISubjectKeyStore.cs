namespace Daybook.Subjects;

/// <summary>
/// Keeps the keys under which personal data are encrypted, one for each data subject. To erase a key is to erase the data, so a store lies
/// apart from the journals and from their backups.
/// </summary>
/// <remarks>Every call is made by many threads concurrently. One that fails as <see cref="ErrorCode.Unavailable"/> is made again, also if
/// it may have had its effect.</remarks>
public interface ISubjectKeyStore
{
    /// <summary>Whether other processes use the same keys. This one then asks at intervals which of them were erased.</summary>
    bool IsShared { get; }

    /// <summary>Finds keys.</summary>
    /// <returns>Those that there are, erased ones included, in any order.</returns>
    ValueTask<IReadOnlyList<SubjectKey>> FindAsync(IReadOnlyCollection<string> subjects, CancellationToken cancellationToken = default);

    /// <summary>Keeps the keys of new subjects. They are durable when this returns.</summary>
    /// <returns>What the subjects have, in any order: the keys that were kept first. A forgotten subject stays so.</returns>
    ValueTask<IReadOnlyList<SubjectKey>> AddAsync(IReadOnlyCollection<SubjectKey> keys, CancellationToken cancellationToken = default);

    /// <summary>Erases the key of a subject, so that no file of the store has it any more, and keeps the name, also of a subject that had
    /// no key. It is durable when this returns.</summary>
    /// <returns>The subject; one that was forgotten before has the time of then.</returns>
    ValueTask<SubjectKey> EraseAsync(string subject, DateTimeOffset at, CancellationToken cancellationToken = default);

    /// <summary>Deletes the keys of subjects together with their names, when their tenant is deleted. It is durable when this returns.
    /// A forgotten subject keeps its place in <see cref="ForgottenAsync"/>, as <c>daybook.keys/removed-</c> and its number. The
    /// default erases the keys one by one, and so keeps the names.</summary>
    /// <param name="subjects">The subjects. Those that the store does not have are ignored.</param>
    /// <param name="at">When the tenant was deleted.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    async ValueTask DeleteAsync(IReadOnlyCollection<string> subjects, DateTimeOffset at, CancellationToken cancellationToken = default)
    {
        foreach (var key in await FindAsync(subjects, cancellationToken).ConfigureAwait(false))
            await EraseAsync(key.Subject, at, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Lists subjects in some order of their names that stays, erased ones included,
    /// so that they can be copied to another store.</summary>
    /// <param name="after">The name after which to go on; empty for the first.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>Some of those that follow; none after the last.</returns>
    ValueTask<IReadOnlyList<SubjectKey>> ListAsync(string after, CancellationToken cancellationToken = default);

    /// <summary>Lists the subjects that were forgotten, in the order in which that took effect.</summary>
    /// <param name="after">How many to pass over.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    ValueTask<IReadOnlyList<SubjectKey>> ForgottenAsync(int after, CancellationToken cancellationToken = default);

    /// <summary>Counts the subjects that <see cref="ForgottenAsync"/> lists. Each process asks a shared store when it starts, so implement
    /// this if there can be many: the default lists them.</summary>
    /// <param name="cancellationToken">Stops reading.</param>
    async ValueTask<int> CountForgottenAsync(CancellationToken cancellationToken = default) =>
        (await ForgottenAsync(0, cancellationToken).ConfigureAwait(false)).Count;
}

/// <summary>The key of a data subject.</summary>
/// <param name="Subject">The name of the subject, such as <c>customer/17</c>.</param>
/// <param name="Key">Up to 100 bytes, which mean nothing to the store; empty once it was erased.</param>
/// <param name="ForgottenAt">When it was erased; null while it is there.</param>
public sealed record SubjectKey(string Subject, ReadOnlyMemory<byte> Key, DateTimeOffset? ForgottenAt = null)
{
    /// <summary>Begins the new name of a forgotten subject that was deleted. Its number among the forgotten ones follows.</summary>
    internal const string DeletedPrefix = "daybook.keys/removed-";

    /// <summary>False when the store has neither a key nor a note that it was erased.</summary>
    internal bool IsThere => !Key.IsEmpty || ForgottenAt is not null;
}
