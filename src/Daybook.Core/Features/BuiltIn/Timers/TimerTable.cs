using System.Collections.Immutable;
using System.Globalization;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Projections;

namespace Daybook.Core.Features;

/// <summary>
/// The pending timers as a read model: each under its name, and a queue for each partition, ordered by time. A timer that is cancelled or
/// replaced leaves its place in the queue until that time comes, since an event that ends it does not know the place.
/// </summary>
/// <remarks>PostgreSQL parks the table if the event types that this class mentions, or the properties of its rows, change.</remarks>
[Projection(Name)]
internal sealed class TimerTable : IDocumentProjection<TimerRow>
{
    public const string Name = TimerLedger.Table;

    private const char Queue = 'q';

    public IEnumerable<string> KeysOf(ProjectedEvent projected)
    {
        var recorded = projected.Recorded;
        return projected.Body switch
        {
            CommandScheduled e => RowsOf(new EndedTimer(TimerOf(recorded, e.Name), e.At, recorded.Version.Value)),
            CancelledCommand e => [KeyOf(TimerOf(recorded, e.Name))],
            TimersEnded e => e.Timers.SelectMany(RowsOf),
            _ when TimerRow.RedactedBy(projected) is { } redacted => [PlaceOf(recorded.Position.Partition, redacted.Ended)],
            _ => TimerRow.AdoptedBy(projected) is { } adopted ? RowsOf(adopted.Ended) : [],
        };

        string[] RowsOf(EndedTimer timer) => [KeyOf(timer.Timer), PlaceOf(recorded.Position.Partition, timer)];
    }

    public TimerRow? Apply(string key, TimerRow? document, ProjectedEvent projected) => projected.Body switch
    {
        CommandScheduled e => new TimerRow(
            TimerOf(projected.Recorded, e.Name), e.At, projected.Recorded.Version.Value,
            key[0] == Queue ? CommandOf(e, projected.Recorded, TenantEvents.ReservedOf(projected)) : null),
        // it was replaced meanwhile
        TimersEnded e when key[0] != Queue && document is not null && e.Timers.BinarySearch(document.Ended) < 0 => document,
        _ when TimerRow.AdoptedBy(projected) is { } adopted => key[0] == Queue ? adopted : adopted with { Command = null },
        _ when document is not null => TimerRow.RedactedBy(projected),
        _ => null,
    };

    /// <summary>The key of a timer.</summary>
    public static string KeyOf(Guid timer) => $"t/{timer:N}";

    /// <summary>What the keys of a partition's queue begin with.</summary>
    public static string QueueOf(PartitionId partition) => string.Create(CultureInfo.InvariantCulture, $"{Queue}/{partition.Value:D4}/");

    /// <summary>The key of a timer in the queue.</summary>
    public static string PlaceOf(PartitionId partition, EndedTimer timer) =>
        string.Create(CultureInfo.InvariantCulture, $"{QueueOf(partition)}{timer.At.UtcTicks:D19}/{timer.Timer:N}/{timer.Version}");

    /// <summary>The timer that has a name in the stream of an event.</summary>
    public static Guid TimerOf(RecordedEvent recorded, string name) => TimerOf(recorded.Stream, name);

    /// <summary>The timer that has a name in a stream.</summary>
    public static Guid TimerOf(StreamId stream, string name) => NameBasedId.Of("daybook.timer", stream.Value, name);

    /// <summary>The id of the command that an event schedules.</summary>
    public static Guid CommandIdOf(RecordedEvent recorded) => IdempotencyId.Of(Name, recorded).ToCommandId().Value;

    private static StoredCommand CommandOf(CommandScheduled scheduled, RecordedEvent recorded, ReservedKeys reserved)
    {
        var (id, from) = (CommandIdOf(recorded), recorded.Metadata);
        var options = reserved.ScopeOf(recorded)
            .Qualify(new CommandOptions { Tenant = from.Tenant, Headers = CommandChain.AfterTimer(from, scheduled.At) });
        if (from.Headers?.GetValueOrDefault(CandidatesHeader.Name) is { } candidates)
            options = options.With(CandidatesHeader.Name, candidates);
        return new StoredCommand(id, scheduled.Command, scheduled.Body, from.CommandId.ToString(), from.CorrelationId, options.Tenant,
            TimerTrace.Store(options, from).Headers);
    }
}
