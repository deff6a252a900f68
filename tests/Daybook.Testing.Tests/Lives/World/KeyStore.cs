using System.Security.Cryptography;
using System.Text;
using Daybook.Subjects;

namespace Daybook.Testing.Tests.Lives;

/// <summary>
/// The keys of personal data. It replaces each random key with one that follows from its subject: a key decides the partitions of unique
/// values, so a seed could not be repeated otherwise.
/// </summary>
internal sealed class KeyStore : ISubjectKeyStore
{
    private MemorySubjectKeyStore _keys = new();

    public bool IsShared => false;

    /// <summary>Empties it for the next life.</summary>
    public void Clear() => _keys = new MemorySubjectKeyStore();

    public ValueTask<IReadOnlyList<SubjectKey>> AddAsync(
        IReadOnlyCollection<SubjectKey> keys, CancellationToken cancellationToken = default) =>
        _keys.AddAsync([.. keys.Select(key => key with { Key = SHA256.HashData(Encoding.UTF8.GetBytes(key.Subject)) })], cancellationToken);

    public ValueTask<IReadOnlyList<SubjectKey>> FindAsync(
        IReadOnlyCollection<string> subjects, CancellationToken cancellationToken = default) =>
        _keys.FindAsync(subjects, cancellationToken);

    public ValueTask<SubjectKey> EraseAsync(string subject, DateTimeOffset at, CancellationToken cancellationToken = default) =>
        _keys.EraseAsync(subject, at, cancellationToken);

    public ValueTask DeleteAsync(IReadOnlyCollection<string> subjects, DateTimeOffset at, CancellationToken cancellationToken = default) =>
        _keys.DeleteAsync(subjects, at, cancellationToken);

    public ValueTask<IReadOnlyList<SubjectKey>> ListAsync(string after, CancellationToken cancellationToken = default) =>
        _keys.ListAsync(after, cancellationToken);

    public ValueTask<IReadOnlyList<SubjectKey>> ForgottenAsync(int after, CancellationToken cancellationToken = default) =>
        _keys.ForgottenAsync(after, cancellationToken);
}
