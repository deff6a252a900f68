using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Errors about keys.</summary>
internal static class SubjectErrors
{
    public static DaybookException Lost(string subject) => new(ErrorCode.Corrupted,
        $"The key store has no key for the data subject '{subject}', and no record that it was erased: the book was opened with another " +
        "key store, or with an old copy. Open it with the right one. If the key is permanently lost, forget the subject.");
}

/// <summary>Keys were not loaded when an event was written or read. A caller that can wait loads them and tries again.</summary>
/// <param name="keys">Where they are missing.</param>
/// <param name="subjects">Their subjects.</param>
/// <param name="isWriting">Whether those that do not exist yet are to be made.</param>
internal sealed class KeysNeededException(SubjectKeyRing keys, IReadOnlyCollection<string> subjects, bool isWriting)
    : LoadNeededException($"The key of the data subject '{subjects.First()}' was not loaded; try again.")
{
    private IReadOnlyCollection<string> Subjects => subjects;

    protected override object BatchKey => (keys, isWriting);

    public override DaybookException LoadFailed(Exception cause) =>
        new(ErrorCode.Unavailable, $"The keys of data subjects cannot be loaded: {ExceptionText.Of(cause)}", cause);

    protected override ValueTask LoadBatchAsync(IEnumerable<LoadNeededException> batch, CancellationToken cancellationToken)
    {
        var all = batch.Cast<KeysNeededException>().SelectMany(needed => needed.Subjects).ToHashSet(StringComparer.Ordinal);
        return isWriting ? keys.LoadOrCreateAsync(all, cancellationToken) : keys.LoadAsync(all, cancellationToken);
    }
}

/// <summary>Personal data cannot be written, since its subject was forgotten.</summary>
internal sealed class ForgottenSubjectException(string subject, Type type) : ValueRejectedException("forgotten",
    $"The data subject '{subject}' was forgotten, so '{type.Name}' cannot hold personal data about it. A person who comes back gets a " +
    "new id.");
