using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Daybook.AspNetCore;

/// <summary>Reads a JSON request body, and tells the client why it is invalid.</summary>
public static class JsonBody
{
    private const string MalformedTitle = "Malformed body";

    /// <summary>If a body of at most this depth cannot be stored, the fault is the application's.</summary>
    private const int UsualDepth = 32;

    /// <summary>How System.Text.Json reports too many levels when it writes, and when it reads.</summary>
    private static readonly string[] s_depthPhrases = ["maximum allowed depth", "maximum configured depth"];

    /// <summary>Deserializes a request's JSON body.</summary>
    /// <param name="request">The request.</param>
    /// <param name="json">
    /// The serializer options. Stricter options catch more client mistakes. With <c>RespectRequiredConstructorParameters</c>, properties
    /// without a default value are required too, and enum values must be defined. With <c>RespectNullableAnnotations</c>, the elements of
    /// collections are checked too.
    /// </param>
    /// <exception cref="HttpProblemException">
    /// 400: the body is not JSON, or does not match the type; the message names the field. 413: it is larger than the server allows. 415:
    /// it is not sent as <c>application/json</c> in UTF-8, without a content encoding.
    /// </exception>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Overloaded"/>: too many large bodies are in memory.</exception>
    public static async ValueTask<T> ReadAsync<T>(HttpRequest request, JsonSerializerOptions json)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(request);
        using var body = await BufferedAsync(request).ConfigureAwait(false);
        return (T)Parse(body, typeof(T), json);
    }

    /// <summary>A body as a value; it can be read several times.</summary>
    /// <exception cref="HttpProblemException">400: it is not JSON, or no such value; the message names the field.</exception>
    internal static object Parse(BufferedBody body, Type type, JsonSerializerOptions json)
    {
        try
        {
            var value = Deserialize(body, type, json);
            if (!FlatBodies.IsFlat(json.GetTypeInfo(type)))
                new BodyValidator(json).Validate(body.Bytes, type, value);
            return value;
        }
        catch (JsonException e)
        {
            throw Malformed(JsonProblem.Of(e), JsonProblem.FieldOf(e));
        }
        catch (OutOfMemoryException)
        {
            throw BodyBudget.Exhausted();
        }
        catch (Exception e) when (e is not HttpProblemException) // constructors of values run here too
        {
            throw new HttpProblemException(StatusCodes.Status400BadRequest, MalformedTitle, $"The body is not valid: {e.Message}");
        }
    }

    /// <summary>The same with no check but those of the options, and with the exceptions of System.Text.Json.</summary>
    internal static object Deserialize(BufferedBody body, Type type, JsonSerializerOptions json) =>
        JsonSerializer.Deserialize(body.Bytes.Span, type, json) ?? throw Malformed("The body is null.", "$");

    /// <summary>The body in memory.</summary>
    /// <exception cref="HttpProblemException">413: it is larger than the server allows. 415: it is not sent as JSON in UTF-8.</exception>
    internal static async ValueTask<BufferedBody> BufferedAsync(HttpRequest request)
    {
        RequirePlainJson(request);
        try
        {
            return await BufferedBody.ReadAsync(request.HttpContext).ConfigureAwait(false);
        }
        catch (BadHttpRequestException e) when (e.StatusCode == StatusCodes.Status413PayloadTooLarge)
        {
            var limit = request.HttpContext.Features.Get<IHttpMaxRequestBodySizeFeature>()?.MaxRequestBodySize;
            throw new HttpProblemException(e.StatusCode, "Body too large", $"The body is larger than {limit} bytes.");
        }
    }

    /// <summary>The sender's mistake behind the failure of a command: its body is nested so deeply that the events or the state around it
    /// exceed the limit of JSON. Null for other failures. An error from another process has only its text.</summary>
    internal static HttpProblemException? TooDeep(BufferedBody body, DaybookException failure)
    {
        if (failure.Code != ErrorCode.HandlerFailed
            || !Array.Exists(s_depthPhrases, phrase => failure.Message.Contains(phrase, StringComparison.Ordinal)))
            return null;
        var reader = new Utf8JsonReader(body.Bytes.Span,
            new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip, MaxDepth = int.MaxValue });
        while (!body.Bytes.IsEmpty && reader.Read())
        {
            if (reader.CurrentDepth > UsualDepth)
                return Malformed("The body is nested too deeply to be stored. Nothing was written. Send it with fewer levels.", null);
        }
        return null;
    }

    private static void RequirePlainJson(HttpRequest request)
    {
        var isUsual = request.ContentType is "application/json" or "application/json; charset=utf-8"; // saves parsing it
        if (!isUsual && !request.HasJsonContentType())
            throw Unsupported("content type", $"The content type must be application/json; it was '{request.ContentType}'.");
        var encoding = request.Headers.ContentEncoding.ToString();
        if (encoding.Length > 0 && !encoding.Equals("identity", StringComparison.OrdinalIgnoreCase))
            throw Unsupported("content encoding", $"The body must not have a content encoding; it was '{encoding}'.");
        var charset = isUsual ? null : request.GetTypedHeaders().ContentType?.Charset.Value?.Trim('"');
        if (charset is not null && !charset.Equals("utf-8", StringComparison.OrdinalIgnoreCase))
            throw Unsupported("charset", $"The body must be UTF-8; its charset was '{charset}'.");
    }

    private static HttpProblemException Unsupported(string what, string detail) =>
        new(StatusCodes.Status415UnsupportedMediaType, $"Unsupported {what}", detail);

    internal static HttpProblemException Malformed(string detail, string? field) =>
        new(StatusCodes.Status400BadRequest, MalformedTitle, detail, field) { IsAboutJson = true };
}
