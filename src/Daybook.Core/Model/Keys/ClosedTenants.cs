using System.Collections.Concurrent;
using System.Collections.Frozen;

namespace Daybook.Core.Model;

/// <summary>
/// The tenants that are suspended or deleted, as this process last read them. It is current in a process that owns a partition: an owner
/// reads them before it accepts work, and again whenever an operator changes one. Thread-safe.
/// </summary>
internal sealed class ClosedTenants : StreamGate
{
    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<string, long> _admitted = new(StringComparer.Ordinal);
    private volatile FrozenDictionary<string, bool>? _isDeleted;
    private long _lastRead;
    private long _adoptedRead;

    /// <summary>Raised after a tenant was closed or resumed.</summary>
    public event Action? Changed;

    public IReadOnlyList<string> Names => [.. _isDeleted?.Keys.Order(StringComparer.Ordinal) ?? Enumerable.Empty<string>()];

    public bool HasSuspended => _isDeleted?.Values.Contains(false) == true;

    public bool IsAnyDeleted => _isDeleted?.Values.Contains(true) == true;

    /// <summary>The error for a request to a deleted tenant.</summary>
    public static DaybookException Deleted() => new(ErrorCode.TenantDeleted,
        "The tenant was deleted, and its name cannot be used again in this book. Nothing was written. Choose another name.");

    /// <summary>Numbers a read of the book's records, before it starts.</summary>
    public long BeginRead() => Interlocked.Increment(ref _lastRead);

    /// <summary>Takes the result of a read, unless that of a later one is known.</summary>
    /// <param name="read">The number of the read.</param>
    /// <param name="isDeleted">The closed tenants: true for a deleted one, false for a suspended one.</param>
    public void Adopt(long read, IReadOnlyDictionary<string, bool> isDeleted)
    {
        lock (_lock)
        {
            if (read < _adoptedRead)
                return;
            _adoptedRead = read;
            if (isDeleted.Count == (_isDeleted?.Count ?? 0) && isDeleted.All(each => Find(each.Key) == each.Value))
                return;
            _isDeleted = isDeleted.Count == 0 ? null : isDeleted.ToFrozenDictionary(StringComparer.Ordinal);
            Restrict(isDeleted.Count > 0);
        }
        Changed?.Invoke();
    }

    /// <summary>Whether a stream belongs to a deleted tenant.</summary>
    public bool IsDeleted(StreamId stream) => Hides(stream.Value);

    public bool IsDeleted(string? tenant) => Find(tenant) == true;

    public bool IsSuspended(string? tenant) => Find(tenant) == false;

    /// <summary>A number that changes whenever this process lets a command of a suspended tenant pass.</summary>
    public long Admitted(string tenant) => _admitted.GetValueOrDefault(tenant);

    public override DaybookException HiddenError() => Deleted();

    protected override bool IsHidden(string stream) => Find(TenantOf(stream)) == true;

    /// <summary>Decides about a new command. A suspended tenant accepts those of reactions, so that work in progress can finish.</summary>
    /// <returns>Why it is refused; null if it may be decided.</returns>
    protected override DaybookException? RefuseCommand(StreamId stream, CommandOptions options)
    {
        if (Find(TenantOf(stream.Value)) is not { } isDeleted)
            return null;
        if (isDeleted)
            return Deleted();
        if (options.CausedAt == 0)
            return new DaybookException(ErrorCode.TenantSuspended,
                "The tenant is suspended. Nothing was written. Send the command again, with the same id, once the tenant is resumed.");
        _admitted.AddOrUpdate(TenantOf(stream.Value).ToString(), 1, static (_, count) => count + 1);
        return null;
    }

    private static ReadOnlySpan<char> TenantOf(string stream) =>
        TenantScope.KeyOf(stream) is var key && TenantScope.IsMarked(key) && key.IndexOf('/') is var end and > 0
            ? key[TenantScope.Mark.Length..end]
            : [];

    private bool? Find(ReadOnlySpan<char> tenant) =>
        _isDeleted is { } all && all.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(tenant, out var isDeleted) ? isDeleted : null;
}
