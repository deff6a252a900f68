using System.Collections.Frozen;
using System.Text.Json;
using Microsoft.AspNetCore.Http;

namespace Daybook.AspNetCore;

/// <summary>Computes the hash of a <see cref="RequestReceipt"/>. It is stored, so it must be the same in every release.</summary>
internal static class RequestHashes
{
    private static readonly JsonReaderOptions s_lenient =
        new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };

    /// <summary>Claims that change when a token is renewed. One that is missing here causes no second effect: the retry of a generated
    /// command gets <see cref="ErrorCode.CommandIdReused"/>.</summary>
    private static readonly FrozenSet<string> s_perToken = FrozenSet.Create(StringComparer.Ordinal,
        "exp", "iat", "nbf", "jti", "auth_time", "nonce", "sid", "at_hash", "c_hash", "uti", "aio", "rh");

    /// <summary>The hash of the user, the address and the body. Spacing, escaping and the order of JSON properties do not count.</summary>
    public static uint Of(HttpContext context, BufferedBody body)
    {
        var (request, user) = (context.Request, RequestKey.IdOf(context.User));
        var address = HashMix.Chain(HashMix.Text(request.Path.Value), HashMix.Text(request.QueryString.Value));
        return Shorten(HashMix.Chain(HashMix.Chain(address, HashMix.Text(user)), OfBody(body.Bytes.Span)));
    }

    /// <summary>The hash of the user and of a text that the application chose.</summary>
    public static uint Of(HttpContext context, string identity) =>
        Shorten(HashMix.Chain(HashMix.Text(identity), HashMix.Text(RequestKey.IdOf(context.User))));

    /// <summary>The hash of some headers and of the user's claims.</summary>
    public static uint OfContext(HttpContext context, string[] headers)
    {
        var hash = 0UL;
        foreach (var name in headers)
            hash += OfPair(name.ToUpperInvariant(), context.Request.Headers[name]);
        foreach (var claim in context.User.Claims.Where(claim => !s_perToken.Contains(claim.Type)))
            hash += OfPair(claim.Type, claim.Value);
        return Shorten(hash);
    }

    private static ulong OfPair(string name, string? value) => HashMix.Mix(HashMix.Chain(HashMix.Text(name), HashMix.Text(value)));

    private static uint Shorten(ulong hash) => Math.Max(1, (uint)HashMix.Mix(hash));

    private static ulong OfBody(ReadOnlySpan<byte> json)
    {
        try
        {
            var reader = new Utf8JsonReader(json, s_lenient);
            return !json.IsEmpty && reader.Read() ? OfValue(ref reader) : 0;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return HashMix.Bytes(json);
        }
    }

    private static ulong OfValue(ref Utf8JsonReader reader)
    {
        var (kind, hash) = (reader.TokenType, (ulong)reader.TokenType);
        if (kind is not (JsonTokenType.StartObject or JsonTokenType.StartArray))
        {
            hash = HashMix.Chain(hash, OfToken(ref reader));
            return kind == JsonTokenType.PropertyName && reader.Read() ? HashMix.Chain(hash, OfValue(ref reader)) : hash;
        }
        while (reader.Read() && reader.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray))
            hash = kind == JsonTokenType.StartArray ? HashMix.Chain(hash, OfValue(ref reader)) : hash + HashMix.Mix(OfValue(ref reader));
        return hash;
    }

    private static ulong OfToken(ref Utf8JsonReader reader)
    {
        if (!reader.ValueIsEscaped)
            return HashMix.Bytes(reader.ValueSpan);
        var unescaped = new byte[reader.ValueSpan.Length];
        return HashMix.Bytes(unescaped.AsSpan(0, reader.CopyString(unescaped)));
    }
}
