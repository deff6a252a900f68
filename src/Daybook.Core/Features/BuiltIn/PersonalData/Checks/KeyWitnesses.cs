using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Log;
using Daybook.Subjects;

namespace Daybook.Core.Features;

/// <summary>The latest changes of a book's key store. A store that has them all is the book's own, and is not an older copy.</summary>
/// <param name="Format">The format of the record.</param>
/// <param name="Created">The newest keys.</param>
/// <param name="Erased">The newest erasures.</param>
internal sealed record KeyWitnesses(int Format, CreatedKey[] Created, ErasedKey[] Erased) : ICheckRecord
{
    /// <summary>More than one, because processes write their changes in any order.</summary>
    private const int Kept = 16;

    public static KeyWitnesses None { get; } = new(CheckRecords.Format, [], []);

    public bool IsWhole() => Created.All(key => key is { Subject.Length: > 0 }) && Erased.All(key => key is { Subject.Length: > 0 });

    public bool IsEmpty() => Created.Length + Erased.Length == 0;

    public KeyWitnesses With(IReadOnlyList<SubjectKey> changed) => With(new KeyWitnesses(Format,
        [.. changed.Where(key => key.ForgottenAt is null).TakeLast(Kept).Select(key => new CreatedKey(key.Subject, CheckOf(key)))],
        [.. changed.Where(key => key.ForgottenAt is not null).Select(key => new ErasedKey(key.Subject, key.ForgottenAt!.Value))]));

    public KeyWitnesses With(KeyWitnesses later) =>
        new(Format, [.. Created.Union(later.Created).TakeLast(Kept)], [.. Erased.Union(later.Erased).TakeLast(Kept)]);

    /// <summary>Whether a store has all these changes. A key may have been erased since it was created.</summary>
    public async Task<bool> AreInAsync(ISubjectKeyStore store, CancellationToken cancellationToken)
    {
        string[] subjects = [.. Created.Select(key => key.Subject).Union(Erased.Select(key => key.Subject))];
        var found = (await store.FindAsync(subjects, cancellationToken).ConfigureAwait(false)).ToLookup(key => key.Subject);
        return !IsEmpty()
            && Created.All(created => found[created.Subject].Any(key => key.ForgottenAt is not null || CheckOf(key) == created.Check))
            && Erased.All(erased => found[erased.Subject].Any(key => key.ForgottenAt is not null));
    }

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, WitnessJson.Default.KeyWitnesses);

    private static string CheckOf(SubjectKey key) => Convert.ToHexStringLower(HMACSHA256.HashData(key.Key.Span, "daybook.check"u8), 0, 8);
}

/// <summary>A key that was created.</summary>
/// <param name="Subject">Its subject.</param>
/// <param name="Check">Tells it from other keys, and reveals nothing about it.</param>
internal sealed record CreatedKey(string Subject, string Check);

/// <summary>A key that was erased.</summary>
/// <param name="Subject">Its subject.</param>
/// <param name="At">When.</param>
internal sealed record ErasedKey(string Subject, DateTimeOffset At);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(KeyWitnesses))]
internal sealed partial class WitnessJson : JsonSerializerContext;
