using System.Runtime.CompilerServices;
using Daybook.Core.Rpc;
using Daybook.Diagnostics;
using Daybook.Subjects;

namespace Daybook.Core.Features;

/// <summary>Reads all events of a book, and tries the stored key of each data subject on the first event or timer about it.</summary>
/// <param name="store">The key store.</param>
/// <param name="isForgotten">Whether the book has forgotten a subject, which then needs no key.</param>
internal sealed class KeyAudit(ISubjectKeyStore store, Func<string, bool> isForgotten)
{
    /// <summary>The usual value of <see cref="EnoughForeign"/>.</summary>
    public const int ManyKeys = 250_000;

    private const int AtOnce = 1000;

    /// <summary>A smaller book is read again at each start until it has personal data.</summary>
    private const int FewEvents = 1000;

    /// <summary>Beyond this, the subjects that were tried are forgotten, and may be tried again.</summary>
    private const int MostSeen = 100_000;

    private readonly HashSet<string> _seen = new(StringComparer.Ordinal);
    private readonly List<SealedPart> _untried = [];
    private SubjectKey? _lastRight;
    private long _events;
    private bool _hasSubjects;

    /// <summary>The audit ends once so many keys are lost and none is right. The list of all subjects may not fit in memory.</summary>
    public int EnoughForeign { get; init; } = int.MaxValue;

    /// <summary>Whether the audit ends at the first right key, which shows that the store is not foreign.</summary>
    public bool EndsAtRightKey { get; init; }

    /// <summary>The subjects for which the store has no key or the wrong one.</summary>
    public HashSet<string> Lost { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether keys are missing and none is right: the store is empty, or belongs to another book.</summary>
    public bool IsForeign => Lost.Count > 0 && _lastRight is null;

    /// <summary>The subjects that the book has recorded as forgotten, once for each partition. Truncation removes such a record only after
    /// all the events about the subject in the same partition.</summary>
    public static async IAsyncEnumerable<ErasedKey> ForgottenAsync(
        CheckedBook book, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var partition in book.All)
        {
            var own = book.Partitions.Map.OwnStreamOf(partition);
            await foreach (var e in book.Partitions.KeptEventsAsync(own, cancellationToken).ConfigureAwait(false))
            {
                if (e.Type == DataSubjectForgotten.Type && book.Models.Now.Codec.Read(e) is DataSubjectForgotten found)
                    yield return new ErasedKey(found.Subject, found.At);
            }
        }
    }

    /// <summary>Audits a book, and lists the subjects whose keys are lost.</summary>
    public static async Task<StreamId[]> FindLostAsync(CheckedBook book, CancellationToken cancellationToken)
    {
        var store = book.Models.Now.Codec.Personal.RequiredKeys.Store;
        var forgotten = await ForgottenAsync(book, cancellationToken).Select(key => key.Subject)
            .ToHashSetAsync(StringComparer.Ordinal, cancellationToken).ConfigureAwait(false);
        var audit = new KeyAudit(store, forgotten.Contains);
        await audit.RunAsync(book, cancellationToken).ConfigureAwait(false);
        return [.. audit.Lost.Order(StringComparer.Ordinal).Select(subject => new StreamId(subject))];
    }

    public Task RunAsync(CheckedBook book, CancellationToken cancellationToken) => RunAsync(
        book.EventsAsync(cancellationToken), book.NewMeter("The comparison of the key store with the book", "events"), cancellationToken);

    public async Task RunAsync(IAsyncEnumerable<RecordedEvent> events, ProgressMeter? progress, CancellationToken cancellationToken)
    {
        await foreach (var recorded in events.ConfigureAwait(false))
        {
            _events++;
            progress?.Add();
            _untried.AddRange(SealedPartsOf(recorded).Where(part => _seen.Add(part.Subject)));
            if (_untried.Count >= (EndsAtRightKey && !_hasSubjects ? 1 : AtOnce))
                await TryKeysAsync(cancellationToken).ConfigureAwait(false);
            if (_lastRight is null ? Lost.Count >= EnoughForeign : EndsAtRightKey)
                return;
        }
        if (_untried.Count > 0)
            await TryKeysAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The first <see cref="KeyWitnesses"/> of the book: a new key without a subject, which no earlier copy of the store has, and
    /// the key with the last name, which an interrupted copy lacks.</summary>
    /// <returns>None for a small book that has no personal data yet, unless it is spread and its nodes must share the store.</returns>
    public async Task<IReadOnlyList<SubjectKey>> MarkAsync(Guid id, bool isSpread, CancellationToken cancellationToken)
    {
        if (!_hasSubjects && _events < FewEvents && !isSpread)
            return [];
        var mark = await store.AddAsync([SubjectKeyRing.NewKey($"{SubjectKeyRing.OwnPrefix}check-{id:N}")], cancellationToken)
            .ConfigureAwait(false);
        return _lastRight is null ? mark : [_lastRight, .. mark];
    }

    private static List<SealedPart> SealedPartsOf(RecordedEvent recorded)
    {
        try
        {
            return SealedPart.In(recorded.Type, recorded.Data.Span);
        }
        catch (DaybookException)
        {
            return []; // reading this event reports the damage; it says nothing about keys
        }
    }

    private async Task TryKeysAsync(CancellationToken cancellationToken)
    {
        var keys = (await store.FindAsync(_untried.ConvertAll(part => part.Subject), cancellationToken).ConfigureAwait(false))
            .ToDictionary(key => key.Subject, StringComparer.Ordinal);
        foreach (var part in _untried)
        {
            var (subject, key) = (part.Subject, keys.GetValueOrDefault(part.Subject));
            var isRight = key is { ForgottenAt: null } && part.TryDecrypt(key) is not null;
            if (isRight && string.CompareOrdinal(subject, _lastRight?.Subject) > 0)
                _lastRight = key;
            if (key is null ? !isForgotten(subject) : key.ForgottenAt is null && !isRight)
                Lost.Add(subject);
        }
        _untried.Clear();
        _hasSubjects = true;
        if (_seen.Count >= MostSeen)
            _seen.Clear();
    }
}
