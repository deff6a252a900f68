using Daybook.Subjects;

namespace Daybook.Core.Features;

/// <summary>The encrypted members of a value that are about one subject.</summary>
/// <param name="Subject">The subject.</param>
/// <param name="Type">The name that is authenticated with them.</param>
/// <param name="Data">The members, encrypted.</param>
internal readonly record struct SealedPart(string Subject, string Type, byte[] Data)
{
    /// <summary>The associated data of the encryption, which keeps one part from being substituted for another.</summary>
    public static string ContextOf(string type, string subject) => $"{type}\n{subject}";

    /// <summary>The parts of an event, or of the command that a timer event holds.</summary>
    /// <exception cref="DaybookException">The body is damaged.</exception>
    public static List<SealedPart> In(string eventType, ReadOnlySpan<byte> body)
    {
        var at = SealedBody.Is(body) ? 0 : eventType.StartsWith("daybook.", StringComparison.Ordinal) ? SealedBody.IndexIn(body) : -1;
        var name = at == 0 ? eventType : PersonalValues.Name;
        return at < 0 ? [] : SealedBody.Read(body[at..], out _).ConvertAll(part => new SealedPart(part.Subject, name, part.Data));
    }

    /// <summary>The members as JSON without braces; null if they were encrypted under another key.</summary>
    public byte[]? TryDecrypt(SubjectKey key)
    {
        try
        {
            return SealedData.Decrypt(key.Key.Span, ContextOf(Type, Subject), Data, "It");
        }
        catch (DaybookException)
        {
            return null;
        }
    }
}
