using System.Text.Json;
using Microsoft.AspNetCore.Http;

namespace Daybook.AspNetCore;

/// <summary>An HTTP result that returns an aggregate's state, or 404 if the aggregate does not exist.</summary>
/// <remarks>
/// A 200 response has an <c>ETag</c>, made of the version and a hash of the body. The status is 304 if <c>If-None-Match</c> matches, and
/// 412 if <c>If-Match</c> does not match. Errors include the key only if it came from the route or query string.
/// </remarks>
/// <param name="aggregate">What <see cref="IDaybook.ReadAsync"/> returned.</param>
/// <param name="view">Maps the state to the response body; null to return the state itself.</param>
/// <param name="json">The serializer options; null for the application's JSON options.</param>
public sealed class AggregateResult<TState>(Aggregate<TState> aggregate, Func<TState, object>? view = null,
    JsonSerializerOptions? json = null) : IResult
    where TState : class
{
    /// <summary>Whether <c>If-None-Match</c> may hold the version alone. Only where the address determines the aggregate, and nothing can
    /// be erased from its state.</summary>
    internal bool AcceptsVersion { get; init; }

    /// <summary>Whether the key is known to be the client's own.</summary>
    internal bool ShowsKey { get; init; }

    /// <inheritdoc/>
    public async Task ExecuteAsync(HttpContext httpContext)
    {
        ArgumentNullException.ThrowIfNull(httpContext);
        await (await ResultForAsync(httpContext).ConfigureAwait(false)).ExecuteAsync(httpContext).ConfigureAwait(false);
    }

    private async Task<IResult> ResultForAsync(HttpContext context)
    {
        if (aggregate.State is not { } state)
            return ProblemResult.Of(NotFound(context.Request));
        using var body = new MemoryStream();
        await JsonSerializer.SerializeAsync(body, view?.Invoke(state) ?? state, json ?? GatewayJson.ForResponses(context.RequestServices),
            context.RequestAborted).ConfigureAwait(false);
        try
        {
            return ResultFor(context, body.GetBuffer().AsSpan(0, (int)body.Length));
        }
        catch (HttpProblemException e)
        {
            return ProblemResult.Of(e);
        }
    }

    private IResult ResultFor(HttpContext context, ReadOnlySpan<byte> body)
    {
        var (tag, request) = (EntityTags.Of(context, aggregate.Version, body), context.Request);
        string[] all = [tag, EntityTags.Of(context, aggregate.Version), EntityTags.OfVersion(aggregate.Version)];
        var isRead = HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method); // other conditions are the command's
        if (isRead && !EntityTags.Allows(request.Headers, all))
            throw new HttpProblemException(StatusCodes.Status412PreconditionFailed, "Precondition failed",
                $"The entity tag is {tag}, which is not in 'If-Match'.{EntityTags.AdviceOn(request.Headers)}");
        context.Response.Headers.ETag = tag;
        context.Response.Headers.CacheControl = "private, no-cache";
        return isRead && EntityTags.IsKnown(request, AcceptsVersion ? all : [tag])
            ? TypedResults.StatusCode(StatusCodes.Status304NotModified)
            : TypedResults.Text(body, "application/json; charset=utf-8");
    }

    private HttpProblemException NotFound(HttpRequest request)
    {
        var name = aggregate.Stream.Value.Split('/', 2);
        var isClients = ShowsKey || request.RouteValues.Values.Contains(name[1])
            || request.Query.Any(parameter => parameter.Value.Contains(name[1]));
        return HttpProblemException.NotFound(isClients ? $"There is no {name[0]} '{name[1]}'." : $"There is no such {name[0]}.");
    }
}
