using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Model;
using Daybook.Core.Rpc;
using Daybook.Projections;

namespace Daybook.Core.Operations;

/// <summary>A document of a read model.</summary>
/// <param name="Document">Its JSON as indented text, because a browser would round long numbers; null if there is none.</param>
/// <param name="Note">What an operator should know about the result; null for nothing.</param>
/// <param name="IsStale">Whether the note warns that the result may be outdated.</param>
internal sealed record DocumentReport(string? Document, string? Note, bool IsStale = false)
{
    private const int PartitionsAtOnce = 32;
    private const int MaxDepth = 1000;

    /// <summary>The document of a <c>projection</c> with a <c>key</c>: a <c>tenant</c>'s plain key, or otherwise a stored one.</summary>
    public static Query<DocumentReport> ByKey { get; } =
        Query.OfRunningBook("api/document?projection&key&[tenant]", DocumentReportJson.Default.DocumentReport, FindAsync);

    private static async Task<DocumentReport> FindAsync(RunningBook book, QueryArguments arguments, CancellationToken cancellationToken)
    {
        var client = await book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        var projection = arguments.Required<string>("projection");
        var key = StoredKey(client.Models, arguments.NonEmpty("tenant"), arguments.Required<string>("key"));
        var warning = Staleness.Of(projection, (await book.Watch.LookNowAsync(cancellationToken).ConfigureAwait(false)).Report);
        var found = await AskAsync(default).ConfigureAwait(false);
        if (found.IsPartial)
        {
            var all = new List<ShownDocument>();
            foreach (var some in client.Partitions.Map.All.Chunk(PartitionsAtOnce))
                all.AddRange(await Task.WhenAll(some.Select(AskAsync)).ConfigureAwait(false));
            found = OnlyDocument(all, projection) ?? found;
        }
        return new DocumentReport(found.Json is { } json ? StoredText.Of(JsonElement.Parse(json, new() { MaxDepth = MaxDepth })) : null,
            warning ?? found.Note, IsStale: warning is not null);

        Task<ShownDocument> AskAsync(PartitionId partition) =>
            AskOwnerAsync(client.Partitions, new ShowDocumentQuery(partition, projection, key), cancellationToken);
    }

    /// <summary>A request that the application runs in a tenant's scope stays in it.</summary>
    private static string StoredKey(CurrentModel models, string? tenant, string key)
    {
        var entered = models.Ambient.Scope;
        var scope = tenant is null ? entered : models.Now.Codec.Reserved.Checked(TenantScope.Named(tenant));
        if (!entered.IsNone && scope != entered)
            throw new DaybookException(ErrorCode.InvalidArgument, "This request is limited to one tenant, and cannot read another's data.");
        var stored = key.Length == 0 ? key : scope.Prefix + key;
        return DocumentFold<object>.WhyInvalid(stored) is { } why
            ? throw new DaybookException(ErrorCode.InvalidArgument, $"No document can have this key: {why}.")
            : stored;
    }

    private static ShownDocument? OnlyDocument(List<ShownDocument> ofOwners, string projection) =>
        ofOwners.Where(each => each.Json is not null).DistinctBy(each => each.Json).ToList() switch
        {
            [] => null,
            [var only] => only,
            _ => throw new DaybookException(ErrorCode.InvalidArgument,
                $"Each silo has its own read model of '{projection}', and they have different documents with this key. Keep the read " +
                "models in a database that all silos share, with UsePostgresProjections."),
        };

    private static async Task<ShownDocument> AskOwnerAsync(IPartitionClient partitions, ShowDocumentQuery query, CancellationToken token)
    {
        var found = await partitions.QueryAsync(query, token).ConfigureAwait(false);
        return found.WhyUnreadable is { } why ? throw new DaybookException(ErrorCode.Unavailable, why) : found;
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(DocumentReport))]
internal sealed partial class DocumentReportJson : JsonSerializerContext;
