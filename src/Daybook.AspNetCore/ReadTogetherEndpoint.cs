using System.ComponentModel;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.AspNetCore;

/// <summary>One aggregate in the response of <see cref="DaybookEndpoints.MapReadTogether"/>.</summary>
/// <param name="Stream">Its stream.</param>
/// <param name="Version">Its version; 0 if it does not exist.</param>
/// <param name="State">Its state; null if it does not exist.</param>
internal sealed record AggregateState(string Stream, long Version, object? State);

/// <summary>Reads several aggregates at one moment. Each is served to those who may read it alone.</summary>
internal sealed class ReadTogetherEndpoint
{
    private Served? _served;

    public async Task<IResult> ReadAsync(
        HttpContext context, [FromQuery, Description("An aggregate as CATEGORY/KEY, such as account/alice.")] string[] id,
        CancellationToken cancellationToken)
    {
        var served = _served ??= new Served(context); // the options are those of the endpoint's group
        if (id.Length == 0)
            throw BadId("Specify the aggregates in the query string, as in '?id=account/alice&id=account/bob'.");
        var named = Array.ConvertAll(id, served.Find);
        if (!await GatewayPolicies.AuthorizeAsync(context, named.Select(each => each.State).Distinct()).ConfigureAwait(false))
            return TypedResults.Empty;

        (Type, object)[] keys = [.. named.SelectMany(each => each.Spellings.Select(key => (each.State, key)))];
        var all = AsOfParameters.Read(context.Request) is { } time
            ? await ServedBook.Of(context).ReadTogetherAsOfAsync(keys, time, cancellationToken).ConfigureAwait(false)
            : await ServedBook.Of(context).ReadTogetherAsync(keys, cancellationToken).ConfigureAwait(false);
        var (states, next) = (new List<AggregateState>(), 0);
        foreach (var (_, spellings) in named)
        {
            var read = all.Skip(next).Take(spellings.Length).FirstOrDefault(each => each.Version.Value > 0, all[next]);
            states.Add(new AggregateState(read.Stream.Value, read.Version.Value, read.State));
            next += spellings.Length;
        }
        context.Response.Headers.CacheControl = "private, no-cache";
        return TypedResults.Json(states, served.Json.Responses);
    }

    private static HttpProblemException BadId(string detail) => new(StatusCodes.Status400BadRequest, "Bad query", detail, "id");

    private sealed class Served
    {
        private readonly Dictionary<string, (AggregateInfo Aggregate, Func<string, IEnumerable<object>>? ParseKey)> _categories;

        public Served(HttpContext context)
        {
            Options = ServedBook.OptionsOf(context)!;
            var catalog = context.RequestServices.GetRequiredKeyedService<BookCatalog>(Options.Book);
            Json = new GatewayJson(context.RequestServices, catalog);
            _categories = catalog.Aggregates.Where(aggregate => Options.ServesAggregate(aggregate.StateType)).ToDictionary(
                aggregate => aggregate.Category, aggregate => (aggregate, aggregate.CreateKeyParser(Json.Strict)));
        }

        public DaybookHttpOptions Options { get; }

        public GatewayJson Json { get; }

        /// <summary>The keys that an id may stand for, its own text first. All are read, since any may come into being meanwhile.</summary>
        public (Type State, object[] Spellings) Find(string? id)
        {
            if (id?.Split('/', 2) is not [{ Length: > 0 } category, { Length: > 0 } key])
                throw BadId($"Each 'id' must be CATEGORY/KEY, such as 'account/alice'; one was '{id}'.");
            return _categories.TryGetValue(category, out var found)
                ? (found.Aggregate.StateType, [key, .. found.ParseKey?.Invoke(key) ?? []])
                : throw AggregateInfo.UnknownCategory(category, _categories.Values.Select(each => each.Aggregate));
        }
    }
}
