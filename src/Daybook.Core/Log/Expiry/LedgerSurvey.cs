using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>Whether the events that a record has of a stream must stay, whatever the policy of that stream says.</summary>
internal delegate bool KeepsGroup(in JournalRecord record, ReadOnlySpan<char> stream, EventGroup group);

/// <summary>The events in a closed ledger that could expire.</summary>
/// <param name="hasPolicy">Whether events of a stream ever expire.</param>
/// <param name="keeps">Exempts events; null for none.</param>
internal sealed class LedgerSurvey(Func<ReadOnlySpan<char>, bool> hasPolicy, KeepsGroup? keeps = null)
{
    private const int EntriesAtOnce = 64;
    private readonly HashSet<string> _prefixes = new(StringComparer.Ordinal);

    /// <summary>The categories of such events, each with its slash.</summary>
    public IReadOnlyCollection<string> Prefixes => _prefixes;

    /// <summary>Has followed the journal up to the ledger, and goes on through it.</summary>
    public JournalClock Clock { get; init; } = new(DateTimeOffset.MaxValue);

    /// <summary>The time from which the age of the newest of those events counts, apart from those that are dated ahead.</summary>
    public DateTimeOffset Newest { get; private set; }

    /// <summary>Whether some of them have a stamp in the future, which says nothing about their age.</summary>
    public bool HasEventsAhead { get; private set; }

    /// <summary>The transactions that are open at the end of the ledger.</summary>
    public LateCommits Late { get; } = new();

    /// <summary>Surveys the entries of a ledger, and calls <paramref name="pace"/> now and then to leave time to others.</summary>
    public async ValueTask RunAsync(IAsyncEnumerable<JournalEntry> entries, Func<CancellationToken, ValueTask> pace,
        CancellationToken cancellationToken)
    {
        var count = 0;
        await foreach (var entry in entries.ConfigureAwait(false))
        {
            Add(entry);
            if (++count % EntriesAtOnce == 0)
                await pace(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Whether events are there, and none of them belongs to the engine:
    /// timers are rebuilt from the events that set and end them.</summary>
    public static bool CanExpire(EventGroup group)
    {
        if (group.HasExpired)
            return false;
        var events = new RecordDecoder(group.Events);
        for (var i = 0; i < group.Count; i++)
        {
            if (StoredEvent.Read(ref events).Type.StartsWith("daybook."u8))
                return false;
        }
        return true;
    }

    private void Add(JournalEntry entry)
    {
        var prefixes = _prefixes.GetAlternateLookup<ReadOnlySpan<char>>();
        Span<char> buffer = stackalloc char[StreamId.MaxLength];
        for (var cursor = entry.Records; cursor.MoveNext();)
        {
            var record = cursor.Read();
            Late.Add(record);
            var order = record.Time is { } stamp ? Clock.Add(stamp) : default;
            for (var groups = record.Groups; groups.Left > 0;)
            {
                var group = groups.Next();
                var name = buffer[..StreamTable.Decode(group.Stream, buffer)];
                if (!hasPolicy(name) || !CanExpire(group) || keeps?.Invoke(record, name, group) == true)
                    continue;
                prefixes.Add(name[..(name.IndexOf('/') + 1)]);
                AddTime(record.Command, order);
            }
        }
    }

    /// <summary>An import does not make an event younger. Nor does a clock that was set back make it older than those before it.</summary>
    private void AddTime(RecordedCommand command, StampOrder order)
    {
        var time = command.ImportedAt is not null && command.Time < Clock.Latest ? command.Time : Clock.Latest;
        Newest = time > Newest ? time : Newest;
        HasEventsAhead |= order == StampOrder.Ahead;
    }
}
