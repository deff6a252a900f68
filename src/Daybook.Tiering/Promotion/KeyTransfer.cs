using Daybook.Subjects;

namespace Daybook.Tiering;

/// <summary>Takes the keys of personal data along when a book moves to a server that stores them too. A key store that the
/// application has chosen is neither read nor written: a copy that the book does not use would escape forgetting.</summary>
internal static class KeyTransfer
{
    /// <summary>Checks that the target has no keys of another book, whose subjects may have the same names.</summary>
    /// <param name="keys">The book's default key store; null if it has none.</param>
    /// <param name="target">Chooses the new stores.</param>
    /// <param name="cancellationToken">Stops the check, and the copy.</param>
    /// <returns>Copies the keys.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it has some.</exception>
    public static async Task<Func<Task>> PrepareAsync(ISubjectKeyStore? keys, DaybookBuilder target, CancellationToken cancellationToken)
    {
        if (keys is null || target.Setup.ServerKeys is not { } there)
            return static () => Task.CompletedTask;
        if (await keys.ListAsync("", cancellationToken).ConfigureAwait(false) is { Count: > 0 }
            && !await IsCopyAsync(there, keys, cancellationToken).ConfigureAwait(false))
            throw new DaybookException(ErrorCode.InvalidArgument,
                "The target has keys of personal data that belong to another book. Nothing was changed. Choose an empty location.");
        return () => keys.CopyToAsync(there, cancellationToken).AsTask();
    }

    /// <summary>Judges by the first page of keys. An empty store is a copy too.</summary>
    private static async Task<bool> IsCopyAsync(ISubjectKeyStore store, ISubjectKeyStore original, CancellationToken cancellationToken)
    {
        var sample = await store.ListAsync("", cancellationToken).ConfigureAwait(false);
        var found = await original.FindAsync([.. sample.Select(key => key.Subject)], cancellationToken).ConfigureAwait(false);
        var known = found.ToDictionary(key => key.Subject, StringComparer.Ordinal);
        return sample.All(key => known.TryGetValue(key.Subject, out var own)
            && (own.ForgottenAt is not null || own.Key.Span.SequenceEqual(key.Key.Span)));
    }
}
