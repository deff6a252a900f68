using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Daybook.Core.Model;
using Daybook.Scheduling;
using Daybook.Subjects;

namespace Daybook.Core.Features;

/// <summary>The keys of data subjects that this process has loaded. Reads and writes of events never wait for the store:
/// what they miss is loaded beside them. In an open book, concurrent callers share their calls to the store.</summary>
/// <param name="findStore">Returns where the keys are kept. It is not called before the book starts.</param>
internal sealed class SubjectKeyRing(Func<ISubjectKeyStore> findStore)
{
    /// <summary>Begins the names of the keys that belong to the book and not to a person.</summary>
    public const string OwnPrefix = "daybook.keys/";

    private const string HashKey = OwnPrefix + "unique-values";
    private const int KeyBytes = 32;

    /// <summary>A loaded key with its subject and its place in a dictionary.</summary>
    private const int BytesPerSubject = 280;

    private readonly Lock _lock = new();
    private ConcurrentDictionary<string, SubjectKey> _young = new(StringComparer.Ordinal);
    private ConcurrentDictionary<string, SubjectKey> _old = new(StringComparer.Ordinal);
    private long _changes;
    private KeyStoreCheck? _guard;
    private KeyBatches? _loads;
    private KeyBatches? _creations;

    public SubjectKeyRing(ISubjectKeyStore store)
        : this(() => store)
    {
    }

    public ISubjectKeyStore Store => field ??= findStore();

    /// <summary>Whether the store came with the book's storage, and was not chosen by the application.</summary>
    public bool IsDefault { get; init; }

    /// <summary>The memory for both generations of loaded keys.</summary>
    public int MostBytes { get; set; } = 28 << 20;

    /// <summary>Receives the category of a command whose outcome needs more than half of the keys that one can have.</summary>
    public Action<string>? OnManySubjects { get; set; }

    public long Bytes => (long)(_young.Count + _old.Count) * BytesPerSubject;

    /// <summary>Changes whenever keys are evicted.</summary>
    public int Generation { get; private set; }

    public static bool IsOwn(string subject) => subject.StartsWith(OwnPrefix, StringComparison.Ordinal);

    public static void RequireSubject(string subject)
    {
        if (IsOwn(subject))
            throw new DaybookException(ErrorCode.InvalidArgument, $"'{subject}' is not a data subject; this key is reserved for the book.");
    }

    public static SubjectKey NewKey(string subject) => new(subject, RandomNumberGenerator.GetBytes(KeyBytes));

    /// <summary>Serves a book that is being opened. The store may have been replaced since the last one was closed.</summary>
    public void Attach(KeyStoreCheck guard, Scheduler scheduler)
    {
        _loads = new(scheduler, (subjects, token) => guard.WatchAsync(ReadAsync(subjects, guard, token)));
        _creations = new(scheduler, (subjects, token) => guard.WatchAsync(CreateAsync(subjects, guard, token)));
        Volatile.Write(ref _guard, guard);
        Clear();
    }

    /// <summary>The book is closed.</summary>
    public void Detach(KeyStoreCheck guard) => Interlocked.CompareExchange(ref _guard, null, guard);

    /// <inheritdoc cref="KeyStoreCheck.IsLost"/>
    public bool IsLost(string subject) => _guard?.IsLost(subject) == true;

    /// <summary>A name for a text that tells nothing about it to those who lack the key store.</summary>
    /// <exception cref="KeysNeededException">The key for that is not loaded.</exception>
    public string HashOf(string text) => Find(HashKey) switch
    {
        { Key.IsEmpty: false } key => Convert.ToHexStringLower(HMACSHA256.HashData(key.Key.Span, Encoding.UTF8.GetBytes(text)), 0, 16),
        var key when key?.ForgottenAt is not null || IsLost(HashKey) => throw SubjectErrors.Lost(HashKey),
        _ => throw new KeysNeededException(this, [HashKey], isWriting: true),
    };

    /// <summary>The key of a subject, which may be forgotten, or not there when it was loaded; null when it is not loaded.</summary>
    public SubjectKey? Find(string subject)
    {
        if (_young.TryGetValue(subject, out var key))
            return key;
        var changes = Volatile.Read(ref _changes);
        if (_old.TryGetValue(subject, out key))
            TryKeep([key], changes, isPromotion: true);
        return key;
    }

    /// <summary>Loads keys, those of events that were written.</summary>
    public async ValueTask LoadAsync(IReadOnlyCollection<string> subjects, CancellationToken cancellationToken)
    {
        var guard = Volatile.Read(ref _guard);
        if (guard is not null)
            await guard.BeforeLoadingAsync(cancellationToken).ConfigureAwait(false);
        if (guard is null)
            await ReadAsync(subjects, null, cancellationToken).ConfigureAwait(false);
        else
            await _loads!.RunAsync(subjects, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Loads the keys that are not in memory.</summary>
    public ValueTask LoadMissingAsync(IEnumerable<string> subjects, CancellationToken cancellationToken) =>
        subjects.Where(subject => Find(subject) is not { IsThere: true }).ToArray() is { Length: > 0 } missing
            ? LoadAsync(missing, cancellationToken)
            : default;

    /// <summary>Loads keys, and makes those that do not exist yet. A lost key is not replaced.</summary>
    public async ValueTask LoadOrCreateAsync(IReadOnlyCollection<string> subjects, CancellationToken cancellationToken)
    {
        await LoadAsync(subjects, cancellationToken).ConfigureAwait(false);
        var (guard, missing) = (_guard, subjects.Where(subject => Find(subject) is not { IsThere: true }).ToArray());
        if (missing.Length > 0 && guard is not null)
            await guard.BeforeCreatingAsync(cancellationToken).ConfigureAwait(false);
        missing = Array.FindAll(missing, subject => !IsLost(subject));
        if (missing.Length == 0)
            return;
        if (guard is null)
            await CreateAsync(missing, null, cancellationToken).ConfigureAwait(false);
        else
            await _creations!.RunAsync(missing, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Erases a key from the store.</summary>
    public async ValueTask<SubjectKey> EraseAsync(string subject, DateTimeOffset at, CancellationToken cancellationToken)
    {
        RequireSubject(subject);
        return await EraseInStoreAsync(subject, at, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Marks a tenant as deleted in the store (<see cref="TenantSubjects"/>).</summary>
    public async ValueTask NoteDeletedAsync(TenantScope scope, DateTimeOffset at, CancellationToken cancellationToken) =>
        await EraseInStoreAsync(TenantSubjects.MarkOf(scope), at, cancellationToken).ConfigureAwait(false);

    /// <inheritdoc cref="KeyStoreCheck.BeforeErasingAsync"/>
    public ValueTask CheckStoreAsync(CancellationToken cancellationToken) =>
        Volatile.Read(ref _guard)?.BeforeErasingAsync(cancellationToken) ?? default;

    /// <summary>Notes subjects whose keys were erased from the store. Nothing that was read there before comes back after this.</summary>
    public void Forget(IEnumerable<SubjectKey> forgotten)
    {
        lock (_lock)
        {
            _changes++;
            foreach (var subject in forgotten)
            {
                if (!TenantSubjects.MarkedBy(subject.Subject).IsNone)
                    Clear();
                _guard?.Forgotten(subject.Subject);
                if (_young.ContainsKey(subject.Subject) || _old.ContainsKey(subject.Subject))
                    _young[subject.Subject] = subject;
            }
        }
    }

    /// <summary>Forgets all keys, since nobody knows which of them were erased from the store.</summary>
    public void Clear()
    {
        lock (_lock)
        {
            _changes++;
            (_young, _old) = (new(StringComparer.Ordinal), new(StringComparer.Ordinal));
        }
    }

    private async ValueTask<SubjectKey> EraseInStoreAsync(string subject, DateTimeOffset at, CancellationToken cancellationToken)
    {
        var guard = Volatile.Read(ref _guard);
        if (guard is not null)
            await guard.BeforeErasingAsync(cancellationToken).ConfigureAwait(false);
        var erased = await Store.EraseAsync(subject, at, cancellationToken).ConfigureAwait(false);
        await (guard?.NoteAsync([erased]) ?? Task.CompletedTask).ConfigureAwait(false);
        return erased;
    }

    private async ValueTask ReadAsync(IReadOnlyCollection<string> subjects, KeyStoreCheck? guard, CancellationToken cancellationToken)
    {
        while (true)
        {
            var changes = Volatile.Read(ref _changes);
            var found = await Store.FindAsync(subjects, cancellationToken).ConfigureAwait(false);
            var absent = subjects.Except(found.Select(key => key.Subject)).Select(subject => new SubjectKey(subject, default));
            if (TryKeep([.. found.Concat(absent).Select(key => guard?.ErasureOf(key.Subject) ?? key)], changes))
                return;
        }
    }

    private async ValueTask CreateAsync(IReadOnlyCollection<string> subjects, KeyStoreCheck? guard, CancellationToken cancellationToken)
    {
        if (guard is not null)
            await guard.BeforeAddingAsync(cancellationToken).ConfigureAwait(false);
        var changes = Volatile.Read(ref _changes);
        var kept = await Store.AddAsync([.. subjects.Select(NewKey)], cancellationToken).ConfigureAwait(false);
        if (subjects.Except(kept.Select(key => key.Subject)).FirstOrDefault() is { } lost)
            throw new DaybookException(ErrorCode.StoreFailed,
                $"The key store '{Store.GetType()}' did not store the key of the data subject '{lost}'.");
        await (guard?.NoteAsync(kept) ?? Task.CompletedTask).ConfigureAwait(false);
        if (!TryKeep([.. kept.Select(key => guard?.ErasureOf(key.Subject) ?? key)], changes))
            await ReadAsync(subjects, guard, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Keeps keys, unless some were forgotten since they were read. A key from the old generation takes little more memory,
    /// and its reader probably needs others from there, so it evicts them later.</summary>
    private bool TryKeep(IReadOnlyList<SubjectKey> keys, long changes, bool isPromotion = false)
    {
        lock (_lock)
        {
            if (changes != _changes)
                return false;
            if (_young.Count + keys.Count > MostBytes / BytesPerSubject / (isPromotion ? 1 : 2))
                (_old, _young, Generation) = (_young, new(StringComparer.Ordinal), Generation + 1);
            foreach (var key in keys)
                _young[key.Subject] = key;
            return true;
        }
    }
}
