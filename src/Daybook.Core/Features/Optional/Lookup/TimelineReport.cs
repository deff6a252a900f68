using System.Globalization;
using System.Text.Json;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Operations;

namespace Daybook.Core.Features;

/// <summary>The commands of a correlation, accepted or not. Encrypted details are left out.</summary>
/// <param name="Commands">The commands in <see cref="CausalOrder"/>.</param>
/// <param name="HasMore">Whether the search stopped before the start of a journal.</param>
/// <param name="Notes">What else the timeline may lack, in sentences.</param>
internal sealed record TimelineReport(IReadOnlyList<OutcomeReport> Commands, bool HasMore, IReadOnlyList<string> Notes)
{
    private const long DefaultRecords = 1_000_000;
    private const string Deleted = "The book has deleted old records, so earlier commands and events may be missing.";

    /// <summary>Reads about <c>records</c> records of each partition at most.</summary>
    public static Query<TimelineReport> OfCorrelation { get; } =
        Query.OfAnyBook("api/timeline?correlation&[tenant]&[records]", OutcomeJson.Default.TimelineReport, FindAsync);

    private static async Task<TimelineReport> FindAsync(IBookSource book, QueryArguments arguments, CancellationToken cancellationToken)
    {
        var (tenant, records) = (arguments.NonEmpty("tenant"), arguments.Optional<long>("records") ?? DefaultRecords);
        var correlation = arguments.NonEmpty("correlation") ?? throw new DaybookException(ErrorCode.InvalidArgument,
            "The correlation id is empty. The outcome of a command shows its correlation id, if it has one.");
        if (records < 1)
            throw new DaybookException(ErrorCode.InvalidArgument, $"'records' must be at least 1, but is {records}.");
        var finder = await CommandFinder.OfAsync(book, cancellationToken).ConfigureAwait(false);
        var (commands, hasStopped, mayLackRecords) =
            await finder.CorrelatedAsync(correlation, records, cancellationToken).ConfigureAwait(false);
        commands.RemoveAll(command => tenant is not null && command.Header.Options.Tenant != tenant);
        var timers = TimersSetBy(commands);
        var rows = CausalOrder.Of(commands).Select(step => OutcomeReport.Of(step.Command, finder) with
        {
            Depth = step.Depth, Events = [.. step.Command.Events.Select(TimelineEvent.Of)],
            SentBy = timers.GetValueOrDefault(step.Command.Id) ?? OtherSenderOf(step.Command, step.Cause),
        });
        return new TimelineReport([.. rows], hasStopped, mayLackRecords ? [Deleted] : []);
    }

    /// <summary>Without all events of its cause, the record does not tell a reaction from a timer.</summary>
    private static string? OtherSenderOf(LoggedCommand command, LoggedCommand? cause) =>
        command.Header.Options.CausedAt == 0 ? null : cause is { LacksStreams: false } ? "a reaction" : "a reaction or timer";

    /// <summary>Describes the timers that commands have set, by the ids of the commands that they send.</summary>
    private static Dictionary<CommandId, string> TimersSetBy(List<LoggedCommand> commands)
    {
        var timers = new Dictionary<CommandId, string>();
        foreach (var command in commands)
        {
            var metadata = new EventMetadata { CommandId = command.Id, Time = command.Time };
            foreach (var set in command.Events.Where(each => each.Type == EngineEvents.Scheduled))
            {
                var recorded = new RecordedEvent(set.Stream, new StreamVersion(set.Version), default, set.Type, default, metadata);
                timers[new CommandId(TimerTable.CommandIdOf(recorded))] =
                    TimelineEvent.Of(set).Timer is { } name ? $"the timer '{name}'" : "a timer";
            }
        }
        return timers;
    }
}

/// <summary>An event in a timeline.</summary>
/// <param name="Stream">Its stream.</param>
/// <param name="Version">Its version.</param>
/// <param name="Type">Its stored type.</param>
/// <param name="Timer">The name of the timer that it sets or cancels; null for other events, and if the body is not JSON.</param>
/// <param name="Due">When the timer that it sets is due.</param>
internal sealed record TimelineEvent(string Stream, long Version, string Type, string? Timer, DateTimeOffset? Due)
{
    public static TimelineEvent Of(LoggedEvent logged)
    {
        var plain = new TimelineEvent(logged.Stream.Value, logged.Version, logged.Type, null, null);
        if (logged.Timer is not [(byte)'{', ..])
            return plain;
        try
        {
            // The application's serializer chooses the case of the names.
            var texts = JsonElement.Parse(logged.Timer).EnumerateObject().Where(member => member.Value.ValueKind == JsonValueKind.String)
                .ToLookup(member => member.Name, member => member.Value.GetString(), StringComparer.OrdinalIgnoreCase);
            return plain with { Timer = texts["name"].FirstOrDefault(), Due = TimeText.ReadLoosely(texts["at"].FirstOrDefault()) };
        }
        catch (JsonException)
        {
            return plain;
        }
    }

    public string Describe() => string.Create(CultureInfo.InvariantCulture, $"{Action} on {Stream}, version {Version}");

    private string Action => Timer is null ? Type
        : Type == EngineEvents.Cancelled ? $"timer '{Timer}' cancelled"
        : Due is { } due ? string.Create(CultureInfo.InvariantCulture, $"timer '{Timer}' set for {due.UtcDateTime:u}")
        : $"timer '{Timer}' set";
}
