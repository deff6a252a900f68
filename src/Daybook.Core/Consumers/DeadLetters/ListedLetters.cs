using System.Collections.Concurrent;
using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>A listing of the dead letters, kept up to date with the changes that are made through it. One caller uses it at a time, but
/// any may call <see cref="PendingIn"/>.</summary>
internal sealed class ListedLetters
{
    private readonly PartitionMap _map;
    private readonly Dictionary<LetterKey, LetterEntry> _entries = [];
    private readonly Dictionary<string, Usage> _usages = [];
    private readonly ConcurrentDictionary<(string Projection, PartitionId Partition), int> _pending = new();

    public ListedLetters(LetterStore store, PartitionMap map, List<LetterEntry> entries)
    {
        (Store, _map) = (store, map);
        entries.ForEach(entry => Set(entry.Key, entry));
    }

    public LetterStore Store { get; }

    public IReadOnlyCollection<LetterEntry> All => _entries.Values;

    public LetterEntry? Find(LetterKey key) => _entries.GetValueOrDefault(key);

    /// <summary>How many letters of a reaction wait in a partition.</summary>
    public int PendingIn(ProjectionId reaction, PartitionId partition) => _pending.GetValueOrDefault((reaction.Name, partition));

    /// <summary>How many parked events each subscription has in some partitions.</summary>
    public IEnumerable<(string Subscription, int Count)> ParkedIn(Func<PartitionId, bool> partitions)
    {
        var prefix = ProjectionId.ReactionPrefix + LetterKey.OfSubscription("");
        return from each in _pending
               where each.Value > 0 && each.Key.Projection.StartsWith(prefix, StringComparison.Ordinal) && partitions(each.Key.Partition)
               group each.Value by each.Key.Projection[prefix.Length..] into subscription
               select (subscription.Key, subscription.Sum());
    }

    /// <summary>How much of a reaction's limit its waiting letters use.</summary>
    public int UsedBy(string reaction) => UsageOf(reaction).Pending;

    /// <summary>Stores a letter, and deletes the oldest replayed ones of its reaction to make room. A letter that replaces a waiting one
    /// may exceed the limit.</summary>
    /// <returns>False if the waiting letters leave no room for it.</returns>
    public async ValueTask<bool> TryCreateAsync(
        LetterKey key, LetterRecord letter, string[] parts, int limit, CancellationToken cancellationToken)
    {
        var (known, usage) = (Find(key), UsageOf(key.Reaction));
        var room = limit - usage.Pending + (known?.Size ?? 0) - parts.Length;
        if (room < 0 && known is null)
            return false;
        while (usage.Replayed > Math.Max(0, room))
            await DeleteAsync(usage.ByReplayTime.Min!, cancellationToken).ConfigureAwait(false);
        await Store.CreateAsync(key, letter, parts, cancellationToken).ConfigureAwait(false);
        Set(key, new LetterEntry(key, [key.Head, .. Enumerable.Range(1, parts.Length - 1).Select(key.Part)]));
        return true;
    }

    public async ValueTask MarkReplayedAsync(LetterKey key, DateTimeOffset at)
    {
        await Store.MarkReplayedAsync(key, at, CancellationToken.None).ConfigureAwait(false);
        Set(key, new LetterEntry(key, [.. Find(key)?.Records ?? [], key.Replayed(at)]));
    }

    public async ValueTask DeleteAsync(LetterEntry entry, CancellationToken cancellationToken)
    {
        await Store.DeleteAsync(entry, cancellationToken).ConfigureAwait(false);
        Set(entry.Key, null);
    }

    private void Set(LetterKey key, LetterEntry? entry)
    {
        if (_entries.Remove(key, out var before))
            Count(before, -1);
        if (entry is not null)
            Count(_entries[key] = entry, 1);
    }

    private void Count(LetterEntry entry, int sign)
    {
        var usage = UsageOf(entry.Key.Reaction);
        if (entry.IsPending)
        {
            var place = (ProjectionId.ReactionPrefix + entry.Key.Reaction, entry.Key.PartitionIn(_map));
            _pending[place] = _pending.GetValueOrDefault(place) + sign;
            usage.Pending += sign * entry.Size;
        }
        else if (entry.ReplayedAt is not null)
        {
            usage.Replayed += sign * entry.Size;
            _ = sign > 0 ? usage.ByReplayTime.Add(entry) : usage.ByReplayTime.Remove(entry);
        }
    }

    private Usage UsageOf(string reaction) => _usages.TryGetValue(reaction, out var usage) ? usage : _usages[reaction] = new Usage();

    /// <summary>The sizes of one reaction's letters.</summary>
    private sealed class Usage
    {
        public int Pending { get; set; }

        public int Replayed { get; set; }

        public SortedSet<LetterEntry> ByReplayTime { get; } = new(Comparer<LetterEntry>.Create(static (one, other) =>
            one.ReplayedAt == other.ReplayedAt ? string.CompareOrdinal(one.Key.Event, other.Key.Event)
                : Nullable.Compare(one.ReplayedAt, other.ReplayedAt)));
    }
}
