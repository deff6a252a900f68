using Daybook.Core.Log;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>
/// Decides which tagged events of one ledger must outlive the policy of their stream. Readers get a tagged event in only one of its streams
/// (<see cref="TagCopies"/>), so that one keeps it for as long as the policy of another does.
/// </summary>
/// <param name="rules">The policies.</param>
/// <param name="partitions">Reads the other streams, wherever their owners are.</param>
internal sealed class SharedEvents(RetentionRules rules, IPartitionClient partitions)
{
    private readonly HashSet<Retention> _policies = [];
    private readonly HashSet<string> _counted = new(StringComparer.Ordinal); // other streams that keep their last events
    private readonly CommandSet _noted = new(); // the commands that have events in those
    private readonly Dictionary<string, CommandSet> _recent = new(StringComparer.Ordinal);
    private TimeSpan _age;

    /// <summary>The policies that events wait for, besides those of their own streams.</summary>
    public IReadOnlyCollection<Retention> Policies => _policies;

    /// <summary>Notes what a group waits for, in the first pass over the ledger.</summary>
    /// <returns>Whether it stays for ever.</returns>
    public bool Note(in JournalRecord record, ReadOnlySpan<char> stream, EventGroup group)
    {
        if (TagCopies.RepresentedBy(stream, group) is not { } others)
            return false;
        if (others.Exists(other => rules.Of(other) is null))
            return true;
        foreach (var other in others)
        {
            var policy = rules.Of(other)!;
            _policies.Add(policy);
            if (policy.Events is null)
                continue;
            _counted.Add(other);
            _noted.Add(record.Command.Id, record.Command.Time);
        }
        return false;
    }

    /// <summary>Finds out which of the noted events the other streams still keep.</summary>
    /// <param name="age">The age of the newest event in the ledger.</param>
    /// <param name="pace">Leaves time to others.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async ValueTask ResolveAsync(TimeSpan age, Func<CancellationToken, ValueTask> pace, CancellationToken cancellationToken)
    {
        _age = age;
        foreach (var stream in _counted)
        {
            await ReadRecentAsync(stream, rules.Of(stream)!.Events!.Value, cancellationToken).ConfigureAwait(false);
            await pace(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Whether a group must stay for another stream. Call it after <see cref="ResolveAsync"/>.</summary>
    public bool Keeps(in JournalRecord record, ReadOnlySpan<char> stream, EventGroup group)
    {
        if (TagCopies.RepresentedBy(stream, group) is not { } others)
            return false;
        var (id, time) = (record.Command.Id, record.Command.Time);
        return others.Exists(other => rules.Of(other) is not { } policy || policy.Age > _age
            || (_recent.TryGetValue(other, out var kept) && kept.Contains(id, time)));
    }

    private async ValueTask ReadRecentAsync(string stream, int count, CancellationToken cancellationToken)
    {
        var events = partitions.ReadEventsAsync(new StreamId(stream), null, ReadDirection.Backwards, cancellationToken).Take(count);
        try
        {
            await foreach (var recorded in events.ConfigureAwait(false))
            {
                var (id, time) = (recorded.Metadata.CommandId, recorded.Metadata.Time);
                if (!recorded.IsCopy || !_noted.Contains(id, time))
                    continue;
                if (!_recent.TryGetValue(stream, out var kept))
                    _recent[stream] = kept = new CommandSet();
                kept.Add(id, time);
            }
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated) // it has no earlier events
        {
        }
    }

    /// <summary>Recognizes the copies of a command's events. An import may have given a copy another id, and 0.1.0 gave it another time, so
    /// either is enough. A false match only keeps an event longer.</summary>
    private sealed class CommandSet
    {
        private readonly HashSet<CommandId> _ids = [];
        private readonly HashSet<DateTimeOffset> _times = [];

        public void Add(CommandId id, DateTimeOffset time)
        {
            _ids.Add(id);
            _times.Add(time);
        }

        public bool Contains(CommandId id, DateTimeOffset time) => _ids.Contains(id) || _times.Contains(time);
    }
}
