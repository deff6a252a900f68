using System.Text.Json;

namespace Daybook.Projections.Queries;

/// <summary>
/// Makes any read model queryable. It never uses <see cref="IReadModel{TDocument}.OfSink"/>, so a wrapper that hides documents hides them
/// from queries too.
/// </summary>
internal sealed class ScannedReadModel<TDocument>(IReadModel<TDocument> model) : IQueryableReadModel<TDocument>
    where TDocument : class
{
    private static JsonSerializerOptions? s_json;

    public JsonSerializerOptions Json => s_json ??= DefaultJson();

    public ValueTask<TDocument?> GetAsync(string key, CancellationToken cancellationToken = default) =>
        model.GetAsync(key, cancellationToken);

    public IAsyncEnumerable<KeyValuePair<string, TDocument>> QueryAsync(
        string? from = null, bool descending = false, int limit = int.MaxValue, CancellationToken cancellationToken = default) =>
        model.QueryAsync(from, descending, limit, cancellationToken);

    private static JsonSerializerOptions DefaultJson()
    {
        if (!TypeReflection.IsSupported)
        {
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"This program runs without reflection, so the read model of '{typeof(TDocument).Name}' must provide its JSON options " +
                "to be queried. Implement IQueryableReadModel in it.");
        }
        var json = DocumentJson.Own(DocumentJson.Default);
        json.MakeReadOnly();
        return json;
    }
}
