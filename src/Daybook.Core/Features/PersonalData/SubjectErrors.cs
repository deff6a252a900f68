namespace Daybook.Core.Features;

/// <summary>Errors about keys.</summary>
internal static class SubjectErrors
{
    public static DaybookException Lost(string subject) => new(ErrorCode.Corrupted,
        $"The key store has no key of the data subject '{subject}', and no note that it was erased: the book was opened with another " +
        "key store, or with an old copy. Open it with the right one. If the key is lost for good, forget the subject.");
}

/// <summary>Keys were not loaded when an event was written or read. A caller that can wait loads them and tries again.</summary>
/// <param name="keys">Where they are missing.</param>
/// <param name="subjects">Their subjects.</param>
/// <param name="isWriting">Whether those that do not exist yet are to be made.</param>
internal sealed class KeysNeededException(SubjectKeyRing keys, IReadOnlyCollection<string> subjects, bool isWriting)
    : DaybookException(ErrorCode.Unavailable, $"The key of the data subject '{subjects.First()}' was not loaded; try again.")
{
    /// <summary>Loads the keys that several attempts have missed, together.</summary>
    public static async ValueTask LoadAsync(IReadOnlyCollection<KeysNeededException> missed, CancellationToken cancellationToken)
    {
        foreach (var alike in missed.GroupBy(needed => (needed.Keys, needed.IsWriting)))
        {
            var subjects = alike.SelectMany(needed => needed.Subjects).ToHashSet(StringComparer.Ordinal);
            if (alike.Key.IsWriting)
                await alike.Key.Keys.LoadOrCreateAsync(subjects, cancellationToken).ConfigureAwait(false);
            else
                await alike.Key.Keys.LoadAsync(subjects, cancellationToken).ConfigureAwait(false);
        }
    }

    private SubjectKeyRing Keys => keys;

    private IReadOnlyCollection<string> Subjects => subjects;

    private bool IsWriting => isWriting;
}

/// <summary>Personal data cannot be written, since their subject was forgotten.</summary>
internal sealed class ForgottenSubjectException(string subject, Type type) : DaybookException(
    ErrorCode.InvalidArgument,
    $"The data subject '{subject}' was forgotten, so '{type.Name}' cannot hold personal data about it. A person who comes back gets a " +
    "new id.");
