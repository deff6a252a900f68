using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Storage;

namespace Daybook.EntityFrameworkCore;

internal enum ChangeFate { Pending, Discarded, Unknown }

/// <summary>The unsaved changes that accompany commands in one attempt of a retrying strategy.</summary>
internal sealed class AttemptChanges(DbContext context, ExecutionStrategy strategy)
{
    private readonly int _failures = FailuresOf(strategy).Count;
    private List<Change> _changes = Read(context);

    /// <summary>Whether no change can be missing. EF Core has no callback for an exception in the application's own code.</summary>
    public bool IsComplete { get; set; }

    public bool IsEmpty => _changes.Count == 0;

    public bool IsRetried => FailuresOf(strategy).Count > _failures;

    public bool IsCurrent => ExecutionStrategy.Current == strategy && !IsRetried;

    /// <summary>Called where the attempt may end: at a save, or a failed statement.</summary>
    public void Record() => (_changes, IsComplete) = (Read(context), true);

    /// <summary>If the context is clean after the attempt, later changes belong to the retry.</summary>
    public void CompleteIfClean() => IsComplete = IsComplete || !Pending(context).Any();

    public ChangeFate FindFate()
    {
        var pending = Pending(context).ToDictionary(each => each.Entity, ReferenceEqualityComparer.Instance);
        if (!_changes.Exists(change => pending.ContainsKey(change.Entity)))
            return IsComplete || pending.Count == 0 ? ChangeFate.Discarded : ChangeFate.Unknown;
        return _changes.TrueForAll(change => pending.TryGetValue(change.Entity, out var entry) && change.Matches(entry))
            ? ChangeFate.Pending
            : ChangeFate.Unknown;
    }

    private static List<Change> Read(DbContext context) => [.. Pending(context).Select(entry => new Change(entry))];

    private static IEnumerable<EntityEntry> Pending(DbContext context) => context.ChangeTracker.Entries()
        .Where(each => each.State != EntityState.Unchanged && each.Metadata.Name != EntityOutboxTable.Entity);

    /// <summary>This protected property is the only sign that a strategy has started another attempt.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_ExceptionsEncountered")]
    private static extern List<Exception> FailuresOf(ExecutionStrategy strategy);

    private sealed class Change(EntityEntry entry)
    {
        private readonly EntityState _state = entry.State;
        private readonly List<(string Name, object? Value)> _values =
            [.. entry.Properties.Where(each => each.IsModified).Select(each => (each.Metadata.Name, each.CurrentValue))];

        public object Entity { get; } = entry.Entity;

        public bool Matches(EntityEntry now) => now.State == _state && _values.TrueForAll(each => Has(now.Property(each.Name), each.Value));

        /// <summary>Times and concurrency tokens may differ, because applications set them again at each save.</summary>
        private static bool Has(PropertyEntry property, object? value) => property.IsModified
            && (property.Metadata.IsConcurrencyToken || property.CurrentValue is DateTime or DateTimeOffset
                || property.Metadata.GetValueComparer().Equals(property.CurrentValue, value));
    }
}
