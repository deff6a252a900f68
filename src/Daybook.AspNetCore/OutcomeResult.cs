using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Daybook.AspNetCore;

/// <summary>The HTTP response body for an accepted command.</summary>
/// <param name="CommandId">The command's id.</param>
/// <param name="Outcome">The command's outcome, which is always <c>accepted</c>.</param>
/// <param name="Version">
/// The aggregate's version after the command (the first aggregate's, if there are several). Send it in the next request's <c>If-Match</c>
/// header to detect concurrent changes.
/// </param>
/// <param name="Position">Where the command was recorded in the event log, as <c>partition@offset</c>, such as <c>1@17</c>.</param>
/// <param name="Result">
/// The value that the command's handler returned in its <see cref="Decision{TResult}"/>. Omitted from the JSON if there is none.
/// </param>
public sealed record AcceptedCommand(
    Guid CommandId, string Outcome, [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] long Version, string Position,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] object? Result = null)
{
    /// <summary>
    /// The names of the projections that may not show this command's changes yet, although the response waited for them. Omitted if there
    /// are none.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Behind { get; init; }

    /// <summary>Whether two responses are equal, ignoring their lists of lagging projections (<see cref="Behind"/>).</summary>
    public bool Equals(AcceptedCommand? other) => other is not null && CommandId == other.CommandId && Outcome == other.Outcome
        && Version == other.Version && Position == other.Position && Equals(Result, other.Result);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(CommandId, Outcome, Version, Position, Result);

    internal bool Print(StringBuilder builder)
    {
        builder.Append("CommandId = ").Append(CommandId).Append(", Outcome = ").Append(Outcome).Append(", Version = ").Append(Version)
            .Append(", Position = ").Append(Position).Append(", Result = ").Append(Result);
        if (Behind is not null)
            builder.Append(", Behind = ").AppendJoin(' ', Behind);
        return true;
    }

    private bool PrintMembers(StringBuilder builder) => Print(builder);
}

/// <summary>The HTTP response body for an accepted command whose handler returns a result.</summary>
/// <remarks>It is an <see cref="AcceptedCommand"/> with a typed result, for OpenAPI documents and clients.</remarks>
/// <param name="CommandId">The command's id.</param>
/// <param name="Outcome">The command's outcome, which is always <c>accepted</c>.</param>
/// <param name="Version">
/// The aggregate's version after the command (the first aggregate's, if there are several). Send it in the next request's <c>If-Match</c>
/// header to detect concurrent changes.
/// </param>
/// <param name="Position">Where the command was recorded in the event log, as <c>partition@offset</c>, such as <c>1@17</c>.</param>
public sealed record AcceptedCommand<TResult>(Guid CommandId, string Outcome, long Version, string Position)
    where TResult : notnull
{
    /// <summary>The value that the command's handler returned.</summary>
    /// <remarks>
    /// It is missing in two cases: the command was recorded before its handler was changed to return a result, or the request is a retry
    /// and Daybook cannot verify that the same user sent it.
    /// </remarks>
    public TResult Result { get; init; } = default!;

    /// <inheritdoc cref="AcceptedCommand.Behind"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Behind { get; init; }

    /// <summary>Whether two responses are equal, ignoring their lists of lagging projections (<see cref="Behind"/>).</summary>
    public bool Equals(AcceptedCommand<TResult>? other) => other is not null && CommandId == other.CommandId && Outcome == other.Outcome
        && Version == other.Version && Position == other.Position && EqualityComparer<TResult>.Default.Equals(Result, other.Result);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(CommandId, Outcome, Version, Position, Result);

    private bool PrintMembers(StringBuilder builder) =>
        new AcceptedCommand(CommandId, Outcome, Version, Position, Result) { Behind = Behind }.Print(builder);
}

/// <summary>
/// An HTTP result for a command's outcome: 200 or 201 if accepted, 422 if rejected, 409 for a conflict (412 with <c>If-Match</c>), and 504
/// if the outcome is in doubt.
/// </summary>
/// <param name="outcome">The outcome of the command.</param>
/// <param name="created">The path of the resource that the command created; null when it created none.</param>
public sealed class OutcomeResult(Outcome outcome, string? created = null) : IResult
{
    /// <summary>
    /// Whether a conflict response includes the aggregate's stream name. Default true. Set it to false if clients must not see the
    /// aggregate's key.
    /// </summary>
    /// <remarks>
    /// The name appears in <c>stream</c> and <c>detail</c>. Daybook's own rejections leave out keys and unique values either way.
    /// </remarks>
    public bool ShowsStream { get; init; } = true;

    /// <summary>Whether the client sent the whole command, so that a rejection may quote its keys.</summary>
    internal bool ShowsKeys { get; init; }

    /// <summary>Whether the result, the sentence of a rejection and the stream are left out, because they may be another user's.</summary>
    internal bool IsWithheld { get; init; }

    /// <summary>How the result is written; null for the JSON options of the application.</summary>
    internal JsonSerializerOptions? Json { get; init; }

    /// <summary>Whether the command creates a resource, even if its path is not known.</summary>
    internal bool IsCreating { get => field || created is not null; init; }

    /// <inheritdoc/>
    public Task ExecuteAsync(HttpContext httpContext)
    {
        ArgumentNullException.ThrowIfNull(httpContext);
        return ResultFor(httpContext).ExecuteAsync(httpContext);
    }

    private IResult ResultFor(HttpContext context) => outcome switch
    {
        Outcome.Accepted x => Accepted(x, context.Response),
        Outcome.Rejected x => Problem(StatusCodes.Status422UnprocessableEntity, "rejected", "The command was rejected",
            IsWithheld ? x.Reason : ClientText.Of(x, ShowsKeys), ("reason", x.Reason)),
        Outcome.Conflict x => Conflict(x, context.Request.Headers),
        Outcome.InDoubt => InDoubt(context.Response),
        _ => throw new InvalidOperationException($"unknown outcome {outcome}"),
    };

    private ProblemHttpResult Conflict(Outcome.Conflict conflict, IHeaderDictionary headers)
    {
        var hasCondition = headers.IfMatch.Count > 0 || headers.IfNoneMatch.Count > 0;
        var stream = ShowsStream && !IsWithheld ? conflict.Stream.Value : null;
        var subject = stream is null ? "The aggregate" : $"'{stream}'";
        return Problem(hasCondition ? StatusCodes.Status412PreconditionFailed : StatusCodes.Status409Conflict, "conflict",
            "The command was in conflict",
            $"{subject} is at version {conflict.Actual}, not at the expected one.{EntityTags.AdviceOn(headers)}",
            ("stream", stream), ("version", conflict.Actual.Value));
    }

    private IResult Accepted(Outcome.Accepted accepted, HttpResponse response)
    {
        response.Headers.ETag = EntityTags.Of(response.HttpContext, accepted.Version);
        if (created is not null)
            response.Headers.Location = string.Concat(created.EnumerateRunes().Select(Escaped));
        var body = new AcceptedCommand(accepted.CommandId.Value, "accepted", accepted.Version.Value, accepted.Position.ToString(),
            IsWithheld ? null : accepted.Result is EventData stored ? GatewayJson.OfStored(stored.Data) : accepted.Result)
        {
            Behind = accepted.Behind,
        };
        var status = IsCreating ? StatusCodes.Status201Created : StatusCodes.Status200OK;
        return Json is not null && body.Result is null
            ? new SmallJson(JsonSerializer.SerializeToUtf8Bytes(body, Json.GetTypeInfo(typeof(AcceptedCommand))), status)
            : TypedResults.Json(body, Json ?? GatewayJson.ForResponses(response.HttpContext.RequestServices), statusCode: status);
    }

    /// <summary>A server refuses to send other characters in a header, and the command has taken effect by then.</summary>
    private static string Escaped(Rune character) =>
        character.Value is > ' ' and <= '~' ? character.ToString() : Uri.EscapeDataString(character.ToString());

    private ProblemHttpResult InDoubt(HttpResponse response)
    {
        response.Headers.RetryAfter = ProblemResult.RetryAfter;
        return Problem(StatusCodes.Status504GatewayTimeout, "in-doubt", "The outcome is not known yet",
            $"It is not known yet whether the command took effect. Retry with the same '{CommandHeaders.IdempotencyKey}'; it takes " +
            "effect only once.");
    }

    private ProblemHttpResult Problem(int status, string name, string title, string detail,
        params ReadOnlySpan<(string Name, object? Value)> more) =>
        ProblemResult.Problem(status, title, detail, [("outcome", name), ("commandId", outcome.CommandId.Value), .. more]);

    /// <summary>A body of a known length leaves in one write, without chunks.</summary>
    private sealed class SmallJson(byte[] body, int status) : IResult
    {
        public Task ExecuteAsync(HttpContext httpContext)
        {
            var response = httpContext.Response;
            (response.StatusCode, response.ContentType, response.ContentLength) = (status, "application/json; charset=utf-8", body.Length);
            return response.Body.WriteAsync(body).AsTask();
        }
    }
}
