using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>What a ledger still holds of the streams that have a retention policy.</summary>
internal sealed class LedgerSurvey(RetentionRules rules)
{
    private readonly Dictionary<string, SurveyedStream> _streams = new(StringComparer.Ordinal);
    private long _newest;

    /// <summary>The streams that have events here which can expire.</summary>
    public IReadOnlyCollection<SurveyedStream> Streams => _streams.Values;

    /// <summary>When the last of those events was recorded.</summary>
    public DateTimeOffset Newest => new(_newest, TimeSpan.Zero);

    public void Add(JournalEntry entry)
    {
        var names = _streams.GetAlternateLookup<ReadOnlySpan<char>>();
        Span<char> buffer = stackalloc char[StreamId.MaxLength];
        for (var record = entry.Records; record.MoveNext();)
        {
            for (var groups = record.Read().Groups; groups.Left > 0;)
            {
                var group = groups.Next();
                var name = buffer[..StreamTable.Decode(group.Stream, buffer)];
                if (rules.Of(name) is not { } policy || !CanExpire(group))
                    continue;
                names.TryGetValue(name, out var known);
                names[name] = new SurveyedStream(known.Name ?? name.ToString(), policy, Math.Max(known.Last, group.LastVersion));
                _newest = Math.Max(_newest, record.Read().Command.Time.Ticks);
            }
        }
    }

    /// <summary>Whether events are there, and none of them belongs to the engine:
    /// timers may be made anew from those that set and end them.</summary>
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
}

/// <summary>A stream in a ledger.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Policy">How long its events are kept.</param>
/// <param name="Last">The version of its last event there.</param>
internal readonly record struct SurveyedStream(string Name, Retention Policy, long Last);
