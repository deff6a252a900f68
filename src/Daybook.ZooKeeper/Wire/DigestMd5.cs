using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Daybook.ZooKeeper.Wire;

/// <summary>
/// The client's part of SASL DIGEST-MD5 (RFC 2831, section 2.1), with <c>qop=auth</c>: both sides prove that they know the password. It
/// protects nothing that follows.
/// </summary>
/// <param name="user">Who logs in.</param>
/// <param name="password">What both sides know.</param>
/// <param name="service">The service and its host, such as <c>zookeeper/zk-sasl-md5</c>.</param>
/// <param name="clientNonce">Fresh random text.</param>
internal sealed partial class DigestMd5(string user, string password, string service, string clientNonce)
{
    private string? _serverProof;

    /// <summary>Answers the server's challenge.</summary>
    /// <exception cref="MalformedFrameException">It is no challenge of this mechanism.</exception>
    public byte[] Respond(ReadOnlySpan<byte> challenge)
    {
        var asked = Directives(challenge);
        if (!asked.TryGetValue("nonce", out var nonce) || asked.GetValueOrDefault("algorithm") != "md5-sess")
            throw new MalformedFrameException("The server's SASL challenge is not a DIGEST-MD5 challenge.");
        var realm = asked.GetValueOrDefault("realm", "");
        var secret = Hash([.. Hash([.. Bytes(user), (byte)':', .. Bytes(realm), (byte)':', .. Bytes(password)]),
            .. Encoding.UTF8.GetBytes($":{nonce}:{clientNonce}")]);
        _serverProof = Digest(secret, nonce, $":{service}");
        var name = user.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal);
        return Encoding.UTF8.GetBytes(
            $"charset=utf-8,username=\"{name}\",realm=\"{realm}\",nonce=\"{nonce}\",nc=00000001,cnonce=\"{clientNonce}\"," +
            $"digest-uri=\"{service}\",response={Digest(secret, nonce, $"AUTHENTICATE:{service}")},qop=auth");
    }

    /// <summary>Whether the server's last message proves that it knows the password, too.</summary>
    public bool IsProof(ReadOnlySpan<byte> message) => _serverProof is { } proof
        && Directives(message).GetValueOrDefault("rspauth") == proof;

    private string Digest(byte[] secret, string nonce, string what)
    {
        var action = Convert.ToHexStringLower(Hash(Encoding.UTF8.GetBytes(what)));
        return Convert.ToHexStringLower(
            Hash(Encoding.UTF8.GetBytes($"{Convert.ToHexStringLower(secret)}:{nonce}:00000001:{clientNonce}:auth:{action}")));
    }

    private static Dictionary<string, string> Directives(ReadOnlySpan<byte> message)
    {
        var found = new Dictionary<string, string>();
        foreach (Match directive in Directive().Matches(Encoding.UTF8.GetString(message)))
            found.TryAdd(directive.Groups["name"].Value, directive.Groups["value"].Value);
        return found;
    }

    /// <summary>The RFC hashes text in ISO 8859-1 where that has all its characters.</summary>
    private static byte[] Bytes(string text) => (text.All(c => c <= 0xff) ? Encoding.Latin1 : Encoding.UTF8).GetBytes(text);

    // The mechanism prescribes MD5.
#pragma warning disable CA5351
    private static byte[] Hash(byte[] bytes) => MD5.HashData(bytes);
#pragma warning restore CA5351

    [GeneratedRegex("""(?<name>[\w-]+)=("(?<value>[^"]*)"|(?<value>[^",\s]+))""", RegexOptions.ExplicitCapture)]
    private static partial Regex Directive();
}
