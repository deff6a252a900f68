using System.Globalization;
using System.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Daybook.AspNetCore;

/// <summary>Maps the endpoints of each category of aggregates.</summary>
internal sealed class AggregateEndpoints(AggregateInfo aggregate, GatewayJson json)
{
    private static readonly string[] s_reading = [HttpMethods.Get, HttpMethods.Head];
    private static readonly MethodInfo s_handler = typeof(AggregateEndpoints).GetMethod(nameof(Handler),
        BindingFlags.NonPublic | BindingFlags.Instance)!;

    private readonly Func<string, IEnumerable<object>>? _parseKey = aggregate.CreateKeyParser(json.Strict);

    public static void Map(RouteGroupBuilder group, IReadOnlyList<AggregateInfo> aggregates, DaybookHttpOptions options, GatewayJson json)
    {
        foreach (var aggregate in aggregates)
        {
            var handler = (Delegate)s_handler.MakeGenericMethod(aggregate.StateType).Invoke(new AggregateEndpoints(aggregate, json), null)!;
            var (pattern, policies) = ($"aggregates/{aggregate.Category}/{{**key}}", options.PoliciesOf(aggregate.StateType));
            group.MapGet(pattern, handler).WithMetadata([.. policies])
                .Produces(StatusCodes.Status200OK, aggregate.StateType).Produces(StatusCodes.Status304NotModified)
                .ProducesProblems(400, 404, 410, 412, 503).DescribesAsOf();
            // a generated client would expect the state as the body
            group.MapMethods(pattern, [HttpMethods.Head], handler).WithMetadata([.. policies]).ExcludeFromDescription();
        }
        group.MapMethods("aggregates/{category}/{**key}", s_reading,
            void (string category) => throw AggregateInfo.UnknownCategory(category, aggregates))
            .WithMetadata(new NotFoundRoute()).ExcludeFromDescription();
    }

    /// <summary>The address of an aggregate, relative to the gateway.</summary>
    public static string AddressOf(string category, StreamId stream)
    {
        var (path, key) = ($"aggregates/{RouteKey.Escape(category)}", stream.Value[(category.Length + 1)..]);
        return key is "." or ".." ? $"{path}?key={key}" : $"{path}/{RouteKey.Escape(key)}";
    }

    private Delegate Handler<TState>()
        where TState : class => ReadAsync<TState>;

    private async Task<IResult> ReadAsync<TState>(HttpContext context, string? key, string? version, CancellationToken cancellationToken)
        where TState : class
    {
        var text = string.IsNullOrEmpty(key) ? context.Request.Query[nameof(key)].ToString() : RouteKey.Of(context.Request, nameof(key));
        var read = AsOfParameters.Read(context.Request, version) is { } time
            ? await FindAsOfAsync<TState>(ServedBook.Of(context), text, time, cancellationToken).ConfigureAwait(false)
            : await FindAsync<TState>(ServedBook.Of(context), text, VersionOf(version), cancellationToken).ConfigureAwait(false);
        return new AggregateResult<TState>(read, json: json.Responses)
        {
            AcceptsVersion = !aggregate.ChangesWithoutEvents,
            ShowsKey = true,
        };
    }

    /// <summary>The aggregate whose stream has the text as it is, if there is one; otherwise that of the same key in another
    /// spelling.</summary>
    private async ValueTask<Aggregate<TState>> FindAsync<TState>(
        IDaybook book, string text, StreamVersion? at, CancellationToken cancellationToken)
        where TState : class
    {
        foreach (var key in _parseKey?.Invoke(text).Prepend(text) ?? [])
        {
            var found = await book.ReadAsync<TState>(key, null, cancellationToken).ConfigureAwait(false);
            if (found.Version.Value > 0)
                return at is null ? found : await book.ReadAsync<TState>(key, at, cancellationToken).ConfigureAwait(false);
        }
        return await book.ReadAsync<TState>(text, at, cancellationToken).ConfigureAwait(false);
    }

    /// <exception cref="HttpProblemException">404: it did not exist then, in any spelling.</exception>
    private async ValueTask<Aggregate<TState>> FindAsOfAsync<TState>(
        IDaybook book, string text, DateTimeOffset time, CancellationToken cancellationToken)
        where TState : class
    {
        foreach (var key in (_parseKey?.Invoke(text) ?? []).Prepend(text))
        {
            if (await book.ReadAsOfAsync<TState>(key, time, cancellationToken).ConfigureAwait(false) is { Version.Value: > 0 } found)
                return found;
        }
        throw HttpProblemException.NotFound($"There was no {aggregate.Category} '{text}' as of {time.UtcDateTime:O}.");
    }

    private static StreamVersion? VersionOf(string? version) => version is null ? null
        : long.TryParse(version, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? new StreamVersion(number)
        : throw new HttpProblemException(StatusCodes.Status400BadRequest, "Bad query",
            $"'version' must be an aggregate version (0 or greater); it was '{version}'.", "version");
}
