using System.Text.Json;
using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Projections;
using Daybook.Projections.Queries;

namespace Daybook;

/// <summary>Reads the documents of this process for operators, and withholds what they could not see in events.</summary>
internal sealed class OperatorDocuments(BookProjections projections, CurrentModel models)
{
    /// <summary>Reads a document as JSON, with the options of its sink; null if there is none.</summary>
    public static async ValueTask<string?> ReadJsonAsync<TDocument>(object readModel, string key, CancellationToken cancellationToken)
        where TDocument : class
    {
        var model = ((IReadModel<TDocument>)readModel).AllowStale();
        if (await model.GetAsync(key, cancellationToken).ConfigureAwait(false) is not { } document)
            return null;
        var json = (model as IQueryableReadModel<TDocument> ?? new ScannedReadModel<TDocument>(model)).Json;
        return JsonSerializer.Serialize(document, json.GetTypeInfo(typeof(TDocument)));
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>: there is no such projection.
    /// <see cref="ErrorCode.InvalidArgument"/>: it has no documents, or they may hold personal data. <see cref="ErrorCode.Unavailable"/>:
    /// its read model cannot be read yet.</exception>
    public async ValueTask<ShownDocument> FindAsync(string name, string storedKey, CancellationToken cancellationToken)
    {
        var (projection, gate) = await FindProjectionAsync(name, cancellationToken).ConfigureAwait(false);
        if (projection.ReadJson is not { } read)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The projection '{name}' writes its own tables, so it has no documents. Query them in the read model database.");
        var category = projection.State is { } state ? models.Now.Aggregate(state).Category : null;
        if (category is null) // AddReadModel refuses an aggregate with personal data
            RequireNoPersonalData(name, projection);

        // A projection that is behind still has the documents of a deleted tenant.
        var json = models.Tenants.IsDeleted(QueryIndex.TenantOf(storedKey)?[TenantScope.Mark.Length..]) ? null
            : await read(projection.ReadModel!, storedKey, cancellationToken).ConfigureAwait(false);
        var note = projections.Progress.Pauses.IsPaused(name) ? "The projection is paused, so later events are not applied."
            : json is not null ? null
            : category is null ? "A key is the exact text that the projection's KeysOf returns."
            : $"A key is the exact text after '{category}/' in the name of the aggregate's stream, even for a number, time or GUID.";
        return new ShownDocument(json, note, IsPartial: projections.Models.Plan.Site.IsSpread && !gate.IsShared);
    }

    /// <summary>Projections get events decrypted, and can copy a value to any member or key, where it outlives its subject's erasure. So
    /// only the declared types prove that documents have none. Declared categories do not: any stream can hold any event.</summary>
    private void RequireNoPersonalData(string name, OpenProjection projection)
    {
        var codec = models.Now.Codec;
        if (projection.ServesPrevious && codec.Personal.Types.Count > 0)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The documents of '{name}' are not shown, because they may be those of its previous version, which may have copied " +
                "personal data. Remove ServePreviousVersion from [Projection] once this version has caught up.");
        var received = codec.Personal.Types.Select(type => type.Name)
            .Where(type => projection.Audience.Declared?.MayInclude(type, codec.Versions) != false).Order(StringComparer.Ordinal);
        if (received.FirstOrDefault() is { } personal)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The documents of '{name}' are not shown, because it gets events with personal data, such as '{personal}', and may " +
                "have copied that in plain text. If it does not need them, list its Types in [Projection], and raise its Version.");
    }

    private async ValueTask<(OpenProjection Projection, ReadModelGate Gate)> FindProjectionAsync(string name, CancellationToken token)
    {
        var names = new List<string>();
        foreach (var set in projections.Sets)
        {
            await set.Models.Opening.TriedAsync(token).ConfigureAwait(false);
            var opened = set.Models.Opened();
            if (opened.Gates.TryGetValue(name, out var gate))
                return (opened.Projections.First(each => each.Writer.Projection.Name == name), gate);
            names.AddRange(opened.Projections.Where(each => each.ReadJson is not null).Select(each => $"'{each.Writer.Projection.Name}'"));
        }
        var known = string.Join(", ", names.Order(StringComparer.Ordinal).DefaultIfEmpty("none"));
        throw new DaybookException(ErrorCode.UnknownType, $"The book has no read model '{name}'. Those with documents are: {known}.");
    }
}
