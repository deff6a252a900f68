namespace Daybook.Subjects;

/// <summary>
/// Keeps the keys that encrypt each person's personal data in memory. Use it in tests, or as an example for your own key store.
/// </summary>
public sealed class MemorySubjectKeyStore : ISubjectKeyStore
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, SubjectKey> _keys = new(StringComparer.Ordinal);
    private readonly List<SubjectKey> _forgotten = [];

    /// <inheritdoc/>
    public bool IsShared { get; init; }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<SubjectKey>> FindAsync(IReadOnlyCollection<string> subjects,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(subjects);
        lock (_lock)
            return new([.. subjects.Select(subject => _keys.GetValueOrDefault(subject)).OfType<SubjectKey>()]);
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<SubjectKey>> AddAsync(IReadOnlyCollection<SubjectKey> keys,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(keys);
        lock (_lock)
        {
            foreach (var key in keys)
                _keys.TryAdd(key.Subject, key);
            return new([.. keys.Select(key => _keys[key.Subject])]);
        }
    }

    /// <inheritdoc/>
    public ValueTask<SubjectKey> EraseAsync(string subject, DateTimeOffset at, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(subject);
        lock (_lock)
        {
            if (_keys.TryGetValue(subject, out var known) && known.ForgottenAt is not null)
                return new(known);
            var forgotten = _keys[subject] = new SubjectKey(subject, default, at);
            _forgotten.Add(forgotten);
            return new(forgotten);
        }
    }

    /// <inheritdoc/>
    public ValueTask DeleteAsync(IReadOnlyCollection<string> subjects, DateTimeOffset at, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(subjects);
        lock (_lock)
        {
            foreach (var subject in subjects)
            {
                if (!_keys.Remove(subject, out var key) || key.ForgottenAt is null)
                    continue;
                var place = _forgotten.IndexOf(key);
                var renamed = _forgotten[place] = key with { Subject = $"{SubjectKey.DeletedPrefix}{place + 1}" };
                _keys[renamed.Subject] = renamed;
            }
        }
        return default;
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<SubjectKey>> ListAsync(string after, CancellationToken cancellationToken = default)
    {
        lock (_lock)
            return new([.. _keys.Values.Where(key => string.CompareOrdinal(key.Subject, after) > 0).OrderBy(key => key.Subject,
                StringComparer.Ordinal)]);
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<SubjectKey>> ForgottenAsync(int after, CancellationToken cancellationToken = default)
    {
        lock (_lock)
            return new([.. _forgotten.Skip(after)]);
    }
}
