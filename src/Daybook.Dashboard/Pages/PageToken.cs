using System.Buffers.Text;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace Daybook.Dashboard.Pages;

/// <summary>The secret that admits to a dashboard. Browsers send it as the password of Basic authentication, so it is in no address and
/// no log; programs send it as a bearer token.</summary>
internal sealed class PageToken
{
    public const string Setting = "Daybook:Dashboard:Token";
    public const string Challenge = "Basic realm=\"Daybook dashboard\", charset=\"UTF-8\"";
    private const int MinLength = 16;

    private readonly byte[] _hash;

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is too short.</exception>
    public PageToken(string token) => _hash = token.Trim() is { Length: >= MinLength } secret
        ? HashOf(secret)
        : throw new DaybookException(ErrorCode.InvalidArgument,
            $"The dashboard's token (DashboardOptions.Token or {Setting}) must have at least " +
            $"{MinLength} characters. Create one with 'openssl rand -hex 16'.");

    /// <summary>Whether a request has it.</summary>
    public bool IsIn(HttpRequest request) => AuthenticationHeaderValue.TryParse(request.Headers.Authorization, out var header)
        && SecretOf(header) is { } secret && CryptographicOperations.FixedTimeEquals(HashOf(secret), _hash);

    private static string? SecretOf(AuthenticationHeaderValue header) => (header.Scheme.ToUpperInvariant(), header.Parameter) switch
    {
        ("BEARER", var token) => token,
        ("BASIC", { } encoded) when Base64.IsValid(encoded) => Encoding.UTF8.GetString(Convert.FromBase64String(encoded)).Split(':', 2)[^1],
        _ => null,
    };

    private static byte[] HashOf(string secret) => SHA256.HashData(Encoding.UTF8.GetBytes(secret));
}
