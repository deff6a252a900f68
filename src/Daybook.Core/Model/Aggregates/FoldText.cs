using System.Reflection;
using System.Security.Cryptography;

namespace Daybook.Core.Model;

/// <summary>The description of a fold.</summary>
/// <param name="Text">Its code and the values that it uses.</param>
/// <param name="Former">The part of the text that 0.3.0 hashes.</param>
/// <param name="Uncomparable">The values that the text leaves out, because they cannot be described.</param>
internal sealed record FoldText(string Text, string Former, string[] Uncomparable)
{
    public static FoldText None { get; } = new("", "", []);

    /// <summary>Identifies the <see cref="LateBoundCode"/>; null if the fold has none.</summary>
    public string? LateBound { get; init; }

    /// <inheritdoc cref="CodeDigest.UsedByMethods"/>
    public IReadOnlyCollection<FieldInfo> Fields { get; init; } = [];

    /// <summary>The text. If it is incomplete, it gets a random line, so that it equals that of no other run or process.</summary>
    public string ForThisRun() => Uncomparable.Length == 0 ? Text : Text + RandomNumberGenerator.GetHexString(32);
}
