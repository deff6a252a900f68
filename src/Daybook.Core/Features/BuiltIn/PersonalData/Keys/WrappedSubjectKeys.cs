using System.Buffers.Binary;
using Daybook.Subjects;

namespace Daybook.Core.Features;

/// <summary>Has a store keep the keys of data subjects encrypted themselves: the id of the key that was used,
/// then the encrypted one.</summary>
/// <param name="store">Where they are kept.</param>
/// <param name="provider">The keys that encrypt them.</param>
internal sealed class WrappedSubjectKeys(ISubjectKeyStore store, IKeyProvider provider) : ISubjectKeyStore
{
    private const int IdBytes = sizeof(int);

    public bool IsShared => store.IsShared;

    public async ValueTask<IReadOnlyList<SubjectKey>> FindAsync(IReadOnlyCollection<string> subjects,
        CancellationToken cancellationToken = default) =>
        await UnwrapAsync(await store.FindAsync(subjects, cancellationToken).ConfigureAwait(false),
            cancellationToken).ConfigureAwait(false);

    public async ValueTask<IReadOnlyList<SubjectKey>> AddAsync(IReadOnlyCollection<SubjectKey> keys,
        CancellationToken cancellationToken = default)
    {
        var current = await provider.CurrentAsync(cancellationToken).ConfigureAwait(false);
        var kept = await store.AddAsync([.. keys.Select(key => Wrap(key, current))], cancellationToken).ConfigureAwait(false);
        return await UnwrapAsync(kept, cancellationToken).ConfigureAwait(false);
    }

    public ValueTask<SubjectKey> EraseAsync(string subject, DateTimeOffset at, CancellationToken cancellationToken = default) =>
        store.EraseAsync(subject, at, cancellationToken);

    public ValueTask DeleteAsync(IReadOnlyCollection<string> subjects, DateTimeOffset at, CancellationToken cancellationToken = default) =>
        store.DeleteAsync(subjects, at, cancellationToken);

    public async ValueTask<IReadOnlyList<SubjectKey>> ListAsync(string after, CancellationToken cancellationToken = default) =>
        await UnwrapAsync(await store.ListAsync(after, cancellationToken).ConfigureAwait(false), cancellationToken).ConfigureAwait(false);

    public ValueTask<IReadOnlyList<SubjectKey>> ForgottenAsync(int after, CancellationToken cancellationToken = default) =>
        store.ForgottenAsync(after, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<int> CountForgottenAsync(CancellationToken cancellationToken = default) =>
        store.CountForgottenAsync(cancellationToken);

    private static SubjectKey Wrap(SubjectKey key, EncryptionKey current)
    {
        var id = new byte[IdBytes];
        BinaryPrimitives.WriteInt32LittleEndian(id, current.Id);
        return key with { Key = (byte[])[.. id, .. SealedData.Encrypt(current.Bytes.Span, key.Subject, key.Key.Span)] };
    }

    private async ValueTask<IReadOnlyList<SubjectKey>> UnwrapAsync(IReadOnlyList<SubjectKey> kept, CancellationToken cancellationToken)
    {
        var keys = new List<SubjectKey>(kept.Count);
        foreach (var key in kept)
            keys.Add(key.ForgottenAt is null ? await UnwrapAsync(key, cancellationToken).ConfigureAwait(false) : key);
        return keys;
    }

    private async ValueTask<SubjectKey> UnwrapAsync(SubjectKey key, CancellationToken cancellationToken)
    {
        var what = $"The key of the data subject '{key.Subject}'";
        if (key.Key.Length <= IdBytes)
            throw new DaybookException(ErrorCode.Corrupted, $"{what} is damaged.");
        var used = await provider.FindAsync(BinaryPrimitives.ReadInt32LittleEndian(key.Key.Span), cancellationToken).ConfigureAwait(false);
        return key with { Key = SealedData.Decrypt(used.Bytes.Span, key.Subject, key.Key.Span[IdBytes..], what) };
    }
}
