using System.Text;
using Daybook.Subjects;

namespace Daybook.Core.Features;

/// <summary>
/// Replaces values in stored JSON, including those that are encrypted: it decrypts each part, and encrypts a changed one again under the
/// same key. A part whose key is not loaded is skipped and noted, so repeat the work while <see cref="LoadAsync"/> returns true.
/// </summary>
/// <param name="ring">The keys; null in a book without a key store.</param>
internal sealed class EncryptedValues(SubjectKeyRing? ring)
{
    private readonly Dictionary<string, SubjectKey> _keys = new(StringComparer.Ordinal);
    private readonly HashSet<string> _needed = new(StringComparer.Ordinal);

    /// <summary>How often a part was skipped because the key store has no key that fits.</summary>
    public long Unreadable { get; private set; }

    public void Clear() => _keys.Clear();

    /// <returns>False if no key was needed.</returns>
    public async ValueTask<bool> LoadAsync(CancellationToken cancellationToken)
    {
        if (_needed.Count == 0)
            return false;
        await ring!.LoadMissingAsync(_needed, cancellationToken).ConfigureAwait(false);
        foreach (var key in _needed.Select(ring.Find).OfType<SubjectKey>())
            _keys[key.Subject] = key;
        _needed.Clear();
        return true;
    }

    /// <param name="json">The stored JSON.</param>
    /// <param name="replace">Returns the JSON that replaces a token; null to keep it.</param>
    /// <param name="type">The name that is authenticated with the encrypted parts.</param>
    /// <returns>Null if nothing changes.</returns>
    public byte[]? Replace(ReadOnlySpan<byte> json, Func<JsonToken, string?> replace, string type = PersonalValues.Name)
    {
        if (!SealedBody.Is(json))
            return JsonValues.Replace(json, replace);
        if (SharedValue.Read(json) is { } shared)
            return ReplaceIn(shared, replace);
        return JsonValues.Replace(json, token => token switch
        {
            { IsValue: true, Path: [SealedBody.Member, var subject] } => ReplaceIn(PartOf(subject, type, token.Text), replace),
            { Path: [SealedBody.Member, ..] } => null,
            _ => replace(token),
        });
    }

    /// <summary>A result or the command of a timer, with the members that can be decrypted.</summary>
    public byte[] Open(byte[] json)
    {
        if (!SealedBody.Is(json))
            return json;
        var parts = SealedBody.Read(json, out var plain)
            .Select(part => Decrypt(new SealedPart(part.Subject, PersonalValues.Name, part.Data)));
        var members = parts.Prepend(plain.ToArray()).Where(part => part is { Length: > 0 }).Select(part => Encoding.UTF8.GetString(part!));
        return Encoding.UTF8.GetBytes($"{{{string.Join(',', members)}}}");
    }

    private static SealedPart PartOf(string subject, string type, string base64) =>
        new(subject, type, System.Buffers.Text.Base64.IsValid(base64) ? Convert.FromBase64String(base64) : []);

    private string? ReplaceIn(SealedPart part, Func<JsonToken, string?> replace)
    {
        if (Decrypt(part) is not { } members || JsonValues.Replace([(byte)'{', .. members, (byte)'}'], replace) is not { } changed)
            return null;
        var data = SealedData.Encrypt(_keys[part.Subject].Key.Span, SealedPart.ContextOf(part.Type, part.Subject), changed.AsSpan(1..^1));
        return $"\"{Convert.ToBase64String(data)}\"";
    }

    private byte[]? ReplaceIn(SharedValue shared, Func<JsonToken, string?> replace)
    {
        SubjectKey[] keys = [.. shared.Subjects.Select(KeyOf).OfType<SubjectKey>()];
        if (keys.Length < shared.Subjects.Count)
            return null;
        try
        {
            return Replace(shared.Decrypt(keys), replace) is { } changed ? SharedValue.Encrypt(keys, changed) : null;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Corrupted)
        {
            Unreadable++;
            return null;
        }
    }

    private byte[]? Decrypt(SealedPart part)
    {
        if (KeyOf(part.Subject) is not { } key)
            return null;
        var members = part.TryDecrypt(key);
        Unreadable += members is null ? 1 : 0;
        return members;
    }

    /// <returns>Null if the key is not loaded, erased or lost.</returns>
    private SubjectKey? KeyOf(string subject)
    {
        if (!_keys.TryGetValue(subject, out var key) && ring is not null)
        {
            if (ring.Find(subject) is not { IsThere: true } cached)
            {
                _needed.Add(subject);
                return null;
            }
            _keys[subject] = key = cached;
        }
        Unreadable += key is { IsThere: true } ? 0 : 1;
        return key is { IsThere: true, ForgottenAt: null } ? key : null;
    }
}
