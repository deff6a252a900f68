using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Operations;
using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>The latest rejections and conflicts in the journal of a partition.</summary>
/// <param name="Commands">The commands, newest first.</param>
internal sealed record RejectedReport(IReadOnlyList<RejectedCommand> Commands)
{
    /// <summary>Searches <c>records</c> records, at most <see cref="RejectedQuery.MaxRecords"/>. Optionally, only for the commands in
    /// the scope of a <c>tenant</c>, and those that pass a <see cref="RejectedFilter"/>.</summary>
    public static Query<RejectedReport> OfPartition { get; } = Query.OfRunningBook(
        "api/rejections/{partition:int}?[records]&[tenant]&[user]&[since]&[until]&[before]",
        RejectedJson.Default.RejectedReport, FindAsync);

    /// <summary>The <c>before</c> of the next page; null at the start of the journal.</summary>
    public long? Next { get; init; }

    /// <summary>Whether older records of the journal were deleted, so that no page has their rejections.</summary>
    public bool IsTruncated { get; init; }

    private static async Task<RejectedReport> FindAsync(RunningBook book, QueryArguments arguments, CancellationToken cancellationToken)
    {
        var client = await book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        var partition = new PartitionId(arguments.Required<int>("partition"));
        RequestCheck.Partition(partition, client.Partitions.Map.Count);
        var range = await client.Partitions.RecordedRangeAsync(partition, cancellationToken).ConfigureAwait(false);
        var found = await book.QueryAsync(QueryOf(partition, arguments), cancellationToken).ConfigureAwait(false);
        var journals = new OwnerJournals(client);
        var commands = new List<RejectedCommand>();
        foreach (var command in found.Commands)
            commands.Add(await WithTypeAsync(command, partition, journals, cancellationToken).ConfigureAwait(false));
        return new RejectedReport(commands) { Next = found.Next, IsTruncated = range.Start.Value > 0 };
    }

    /// <summary>A removed command has lost its fingerprint, but its header still names its type.</summary>
    private static async Task<RejectedCommand> WithTypeAsync(
        RejectedCommand command, PartitionId partition, OwnerJournals journals, CancellationToken cancellationToken)
    {
        if (!RemovedCommands.Has(command.Fingerprint, command.Reason))
            return command with { Type = journals.TypeOf(command.Fingerprint) };
        var logged = await journals.FindAsync(partition, new CommandId(command.Id), cancellationToken).ConfigureAwait(false);
        return command with { IsRemoved = true, Type = logged is null ? null : RejectionHeaders.CommandOf(logged.Outcome, logged.Header) };
    }

    private static RejectedQuery QueryOf(PartitionId partition, QueryArguments arguments)
    {
        var records = arguments.Optional<int>("records") ?? RejectedQuery.DefaultRecords;
        if (records < 1)
            throw new DaybookException(ErrorCode.InvalidArgument, $"'records' must be at least 1, but is {records}.");
        var tenant = arguments.Text("tenant") is { } name ? TenantScope.Named(name).Tenant : null;
        return new RejectedQuery(partition, records) { Tenant = tenant, Filter = RejectedFilter.Of(arguments) };
    }
}

/// <summary>A command that was rejected, or that found its stream at an unexpected version.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Time">When it was decided.</param>
/// <param name="Fingerprint">Its <see cref="CommandFingerprint"/>, which identifies its type.</param>
/// <param name="Reason">The reason of the rejection, or <c>conflict</c>.</param>
/// <param name="Detail">The start of the detail; null if there is none, or if it is encrypted.</param>
/// <param name="Stream">The stream in conflict; null for a rejection.</param>
/// <param name="HasPersonalDetail">Whether the detail is left out because it is encrypted.</param>
internal sealed record RejectedCommand(
    Guid Id, DateTimeOffset Time, [property: JsonIgnore] ulong Fingerprint, string Reason, string? Detail, string? Stream,
    bool HasPersonalDetail)
{
    private const int MaxTextLength = 200, MaxAggregates = 10;

    /// <summary>The name of its type; null if this process does not know the type.</summary>
    public string? Type { get; init; }

    /// <inheritdoc cref="OutcomeReport.IsRemoved"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRemoved { get; init; }

    /// <summary>Who sent it; null if that is not known.</summary>
    public string? User { get; init; }

    /// <summary>The stored names of its first aggregates; null if the owner did not send them.</summary>
    public IReadOnlyList<string>? Aggregates { get; init; }

    public bool HasAllAggregates { get; init; }

    /// <param name="record">A rejection or conflict.</param>
    public static RejectedCommand Of(in JournalRecord record)
    {
        var names = NamesIn(Encoding.UTF8.GetString(RejectionHeaders.StreamsIn(record)));
        var user = record.Command.Header(CustomHeaders.User);
        return OutcomeOf(record) with
        {
            User = user.IsEmpty ? null : Encoding.UTF8.GetString(user), Aggregates = [.. names.Take(MaxAggregates)],
            HasAllAggregates = names.Length is > 0 and <= MaxAggregates,
        };
    }

    public static string[] NamesIn(string joined) => joined.Split((char)RejectionHeaders.Separator, StringSplitOptions.RemoveEmptyEntries);

    private static RejectedCommand OutcomeOf(in JournalRecord record)
    {
        var (id, time, fingerprint) = (record.Command.Id.Value, record.Command.Time, record.Command.Fingerprint);
        var outcome = record.Outcome(default);
        if (outcome is Outcome.Conflict conflict)
            return new(id, time, fingerprint, "conflict", $"The stream was at version {conflict.Actual}.", conflict.Stream.Value, false);
        var rejected = (Outcome.Rejected)outcome;
        var isPersonal = rejected.Detail is not null && SealedBody.Is(Encoding.UTF8.GetBytes(rejected.Detail));
        var detail = isPersonal || rejected.Detail is null ? null : Shorten(rejected.Detail);
        return new(id, time, fingerprint, Shorten(rejected.Reason), detail, null, isPersonal);
    }

    private static string Shorten(string text) => text.Length <= MaxTextLength
        ? text
        : $"{text[..(char.IsLowSurrogate(text[MaxTextLength]) ? MaxTextLength - 1 : MaxTextLength)]}…";
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(RejectedReport))]
internal sealed partial class RejectedJson : JsonSerializerContext;
