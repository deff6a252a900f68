using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Operations;

/// <summary>The latest rejections and conflicts in the journal of a partition.</summary>
/// <param name="Commands">The commands, newest first.</param>
internal sealed record RejectedReport(IReadOnlyList<RejectedCommand> Commands)
{
    /// <summary>Searches the last <c>records</c> records; at most <see cref="RejectedQuery.MaxRecords"/>. Optionally, only for the
    /// commands in the scope of a <c>tenant</c>.</summary>
    public static Query<RejectedReport> OfPartition { get; } =
        Query.OfRunningBook("api/rejections/{partition:int}?[records]&[tenant]", RejectedJson.Default.RejectedReport, FindAsync);

    private static async Task<RejectedReport> FindAsync(RunningBook book, QueryArguments arguments, CancellationToken cancellationToken)
    {
        var records = arguments.Optional<int>("records") ?? RejectedQuery.MaxRecords;
        if (records < 1)
            throw new DaybookException(ErrorCode.InvalidArgument, $"'records' must be at least 1, but is {records}.");
        var query = new RejectedQuery(new PartitionId(arguments.Required<int>("partition")), records)
        {
            Tenant = arguments.Text("tenant") is { } tenant ? TenantScope.Named(tenant).Tenant : null,
        };
        if (query.Tenant is not null)
            await RequireFiltersAsync(book, query.Partition, cancellationToken).ConfigureAwait(false);
        var found = await book.QueryAsync(query, cancellationToken).ConfigureAwait(false);
        var journals = new OwnerJournals(await book.ConnectedAsync(cancellationToken).ConfigureAwait(false));
        return new RejectedReport([.. found.Select(command => command with { Type = journals.TypeOf(command.Fingerprint) })]);
    }

    private static async Task RequireFiltersAsync(RunningBook book, PartitionId partition, CancellationToken cancellationToken)
    {
        var partitions = (await book.ConnectedAsync(cancellationToken).ConfigureAwait(false)).Partitions;
        RequestCheck.Partition(partition, partitions.Map.Count);
        if (!(await partitions.RangeAsync(partition, cancellationToken).ConfigureAwait(false)).TakesFilters)
            BookLevels.Require(BookLevels.V02, BookLevels.V03, "Listing the rejections of one tenant");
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
    private const int MaxTextLength = 200;

    /// <summary>The name of its type; null if this process does not know the type.</summary>
    public string? Type { get; init; }

    /// <returns>Null for a record of another kind.</returns>
    public static RejectedCommand? Of(in JournalRecord record)
    {
        if (!record.HasOutcome || record.IsAccepted)
            return null;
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
