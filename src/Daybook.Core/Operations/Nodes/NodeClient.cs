using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Daybook.Core.Operations;

/// <summary>Asks a node of a book, by the addresses of its dashboard.</summary>
internal sealed class NodeClient : IDisposable
{
    private readonly HttpClient _http;

    /// <param name="page">The address of the dashboard, with a slash at its end.</param>
    /// <param name="token">The bearer token that it is sent; null for none.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the token would cross a network unencrypted.</exception>
    public NodeClient(Uri page, string? token)
    {
        var isPlain = token is not null && page.Scheme == Uri.UriSchemeHttp;
        if (isPlain && !page.IsLoopback)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The token was not sent, because http://{page.Authority} is not encrypted. Use the node's https:// address, or " +
                "forward its port to this machine, as 'ssh -L' and 'kubectl port-forward' do, and use http://localhost:PORT. If the node " +
                $"needs no token, omit --token and unset {BookOperations.TokenVariable}.");
        var handler = new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = !isPlain, ConnectTimeout = TimeSpan.FromSeconds(10) };
        _http = new HttpClient(handler) { BaseAddress = page };
        if (token is not null)
            _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
    }

    private string Host => _http.BaseAddress!.GetLeftPart(UriPartial.Authority);

    /// <exception cref="DaybookException">The node does not respond, or responds with an error; the message has the reason.</exception>
    public async Task<byte[]> GetAsync(string address, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, address);
        using var answer = await SendAsync(request, cancellationToken).ConfigureAwait(false);
        return await answer.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <returns>The note in the response; null if it has none.</returns>
    public async Task<string?> ActAsync(string name, JsonObject body, CancellationToken cancellationToken) =>
        (string?)(await PostAsync(name, body, cancellationToken).ConfigureAwait(false))?["note"];

    /// <summary>Takes an action, and returns its whole result.</summary>
    public async Task<JsonObject?> PostAsync(string name, JsonObject body, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"api/actions/{name}");
        request.Content = JsonContent.Create(body, NodeJson.Default.JsonObject);
        request.Headers.Add("Origin", Host);
        using var answer = await SendAsync(request, cancellationToken).ConfigureAwait(false);
        return await answer.Content.ReadFromJsonAsync(NodeJson.Default.JsonObject, cancellationToken).ConfigureAwait(false);
    }

    public void Dispose() => _http.Dispose();

    /// <summary>A handshake that fails has its reason in an inner exception.</summary>
    private static string ReasonOf(Exception e) => e is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError }
        ? $"TLS failed: {e.GetBaseException().Message}"
        : e.Message;

    private async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        HttpResponseMessage answer;
        try
        {
            answer = await _http.SendAsync(request, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            throw new DaybookException(ErrorCode.Unavailable,
                $"No node answers at {Host}: {ReasonOf(e).TrimEnd('.')}. Check the address, and that the process is running.", e);
        }
        if (answer.IsSuccessStatusCode && IsJson(answer))
            return answer;
        using (answer)
            throw await RefusalAsync(request, answer, cancellationToken).ConfigureAwait(false);
    }

    private async Task<DaybookException> RefusalAsync(HttpRequestMessage request, HttpResponseMessage answer,
        CancellationToken cancellationToken)
    {
        var problem = IsJson(answer)
            ? await answer.Content.ReadFromJsonAsync(NodeJson.Default.Problem, cancellationToken).ConfigureAwait(false)
            : null;
        if (problem?.Detail is { } detail)
            return new DaybookException(Enum.TryParse<ErrorCode>(problem.Code, out var code) ? code : ErrorCode.InvalidArgument, detail);
        return new DaybookException(ErrorCode.InvalidArgument, answer.StatusCode switch
        {
            HttpStatusCode.Unauthorized or (>= HttpStatusCode.MultipleChoices and < HttpStatusCode.BadRequest) =>
                $"{Host} requires authentication. Pass a bearer token with --token or the "
                    + $"environment variable {BookOperations.TokenVariable}.",
            HttpStatusCode.Forbidden => $"{Host} does not allow this for the token's user.",
            HttpStatusCode.NotFound when request.Method == HttpMethod.Post =>
                $"{Host} does not allow changes to its book. Set ActionPolicy where its application calls MapDaybookDashboard.",
            _ => $"There is no dashboard at {_http.BaseAddress}. Call MapDaybookDashboard in the application. If it uses a different " +
                "path, include that path in the address.",
        });
    }

    private static bool IsJson(HttpResponseMessage answer) =>
        answer.Content.Headers.ContentType?.MediaType is "application/json" or "application/problem+json";

    /// <param name="Detail">The reason; null when it is not of the dashboard, but of the application for all of its addresses.</param>
    /// <param name="Code">The error code; null when it is none of the book.</param>
    internal sealed record Problem(string? Detail, string? Code);
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(JsonObject))]
[JsonSerializable(typeof(NodeClient.Problem))]
internal sealed partial class NodeJson : JsonSerializerContext;
