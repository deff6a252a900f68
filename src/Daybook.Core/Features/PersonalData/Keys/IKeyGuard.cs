using Daybook.Subjects;

namespace Daybook.Core.Features;

/// <summary>What an open book knows about its key store, which may be another book's or an old copy.</summary>
internal interface IKeyGuard
{
    /// <summary>Waits until <see cref="ErasureOf"/> knows everybody whom the book has forgotten.</summary>
    ValueTask BeforeLoadingAsync(CancellationToken cancellationToken);

    /// <summary>Waits until <see cref="IsLost"/> knows every key that the store lacks.</summary>
    ValueTask BeforeCreatingAsync(CancellationToken cancellationToken);

    /// <summary>An erasure that the book has recorded and the store does not know; null for other subjects.</summary>
    SubjectKey? ErasureOf(string subject);

    /// <summary>Whether a subject's data was encrypted under a key that the store does not have. No other key may be used for it.</summary>
    bool IsLost(string subject);

    /// <summary>This process or another one has erased the key of a subject.</summary>
    void Forgotten(string subject);

    /// <summary>Notes keys that the store has created or erased, so that an older copy of it is recognized. Never fails.</summary>
    Task NoteAsync(IReadOnlyList<SubjectKey> changed);
}
