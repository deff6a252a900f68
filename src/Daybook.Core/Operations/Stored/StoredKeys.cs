using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Subjects;

namespace Daybook.Core.Operations;

/// <summary>The keys of a stored book's data subjects.</summary>
/// <param name="Store">Reads them.</param>
/// <param name="Place">Where they are, for messages; null for a book on a cluster.</param>
internal sealed record KeySource(ISubjectKeyStore Store, string? Place);

/// <summary>
/// The keys in a book's folder or database, opened read-only. They may be an older copy that no process has checked yet, so the erasures
/// that the book has recorded take precedence.
/// </summary>
/// <param name="book">The book.</param>
/// <param name="partition">The partition whose events are read; null if it never had an owner.</param>
/// <param name="source">The keys.</param>
internal sealed class StoredKeys(StoredBook book, StoredPartition? partition, KeySource source) : ISubjectKeyStore
{
    /// <summary>A key that is itself encrypted is longer.</summary>
    private const int PlainKeyBytes = 32;

    private Dictionary<string, DateTimeOffset>? _erasures;

    public bool IsShared => false;

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a key is missing or encrypted.</exception>
    public async ValueTask<IReadOnlyList<SubjectKey>> FindAsync(IReadOnlyCollection<string> subjects,
        CancellationToken cancellationToken = default)
    {
        var erasures = _erasures ??= await ErasuresAsync(cancellationToken).ConfigureAwait(false);
        var found = (await source.Store.FindAsync(subjects, cancellationToken).ConfigureAwait(false)).ToDictionary(key => key.Subject);
        return [.. subjects.Select(subject => erasures.TryGetValue(subject, out var at)
            ? new SubjectKey(subject, default, at)
            : Usable(subject, found.GetValueOrDefault(subject)))];
    }

    public ValueTask<IReadOnlyList<SubjectKey>> AddAsync(IReadOnlyCollection<SubjectKey> keys,
        CancellationToken cancellationToken = default) => source.Store.AddAsync(keys, cancellationToken);

    public ValueTask<SubjectKey> EraseAsync(string subject, DateTimeOffset at, CancellationToken cancellationToken = default) =>
        source.Store.EraseAsync(subject, at, cancellationToken);

    public ValueTask DeleteAsync(
        IReadOnlyCollection<string> subjects, DateTimeOffset at, CancellationToken cancellationToken = default) =>
        source.Store.DeleteAsync(subjects, at, cancellationToken);

    public ValueTask<IReadOnlyList<SubjectKey>> ListAsync(string after, CancellationToken cancellationToken = default) =>
        source.Store.ListAsync(after, cancellationToken);

    public ValueTask<IReadOnlyList<SubjectKey>> ForgottenAsync(int after, CancellationToken cancellationToken = default) =>
        source.Store.ForgottenAsync(after, cancellationToken);

    private SubjectKey Usable(string subject, SubjectKey? key)
    {
        if (key is { ForgottenAt: not null } or { Key.Length: PlainKeyBytes })
            return key;
        var why = key is not null ? "it is encrypted with a key of the application. Ask"
            : source.Place is null ? "the tool reads keys only from a book's folder or database. Ask"
            : $"it is not in {source.Place}. Copy the keys there with 'daybook keys copy', or ask";
        throw new DaybookException(ErrorCode.InvalidArgument,
            $"The key of the data subject '{subject}' cannot be read: {why} a node that serves the dashboard, with --book " +
            "http://HOST:PORT.");
    }

    /// <summary>Every partition records every erasure. The witnesses also cover one that was interrupted before that.</summary>
    private async Task<Dictionary<string, DateTimeOffset>> ErasuresAsync(CancellationToken cancellationToken)
    {
        var erasures = new Dictionary<string, DateTimeOffset>(StringComparer.Ordinal);
        var record = await CheckRecords.Keys.ReadAsync(book.Coordinator, cancellationToken).ConfigureAwait(false);
        foreach (var erased in CheckRecords.Parse(record, WitnessJson.Default.KeyWitnesses)?.Erased ?? [])
            erasures[erased.Subject] = erased.At;
        await foreach (var erased in StoredErasures.ReadAsync(book, partition!, cancellationToken).ConfigureAwait(false))
            erasures[erased.Subject] = erased.At;
        return erasures;
    }
}
