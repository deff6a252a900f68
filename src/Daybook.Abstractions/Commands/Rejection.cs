using System.Text;

namespace Daybook;

/// <summary>The refusal of a command, made by <see cref="Decision.Reject"/>. It stands for a <see cref="Decision{TResult}"/> too, since it
/// has no result.</summary>
public sealed class Rejection : Decision
{
    internal Rejection(string reason, string? detail) =>
        (Reason, Detail) = (WholeText.Of(reason, "reason of a rejection"),
            detail is null ? null : WholeText.Of(detail, "detail of a rejection"));

    /// <inheritdoc/>
    public override string Reason { get; }

    /// <inheritdoc/>
    public override string? Detail { get; }
}

/// <summary>Guards the reasons that are stored as UTF-8.</summary>
internal static class WholeText
{
    private static readonly UTF8Encoding s_strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <exception cref="DaybookException">The text holds half a surrogate pair (<see cref="ErrorCode.InvalidArgument"/>).</exception>
    public static string Of(string text, string what)
    {
        try
        {
            _ = s_strict.GetByteCount(text);
            return text;
        }
        catch (EncoderFallbackException e)
        {
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The {what} holds half a surrogate pair at index {e.Index}, which cannot be stored as UTF-8.", e);
        }
    }
}
