using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace Daybook;

/// <summary>
/// Keeps personal data in exceptions out of logs. Code that passes such data to the application notes how to mask it in the exception that
/// comes back. <see cref="ExceptionText.Of"/> and every logger then mask it, even if other exceptions have wrapped that one.
/// </summary>
internal static partial class MaskedErrors
{
    private static readonly ConditionalWeakTable<Exception, Func<string, string>> s_masks = [];

    /// <summary>The lines of stack traces. They have no data, and a short value may be part of a method's name.</summary>
    [GeneratedRegex(@"((?:\r?\n   at [^\r\n]*)+)")]
    private static partial Regex Frames { get; }

    /// <summary>Notes a mask for an exception, if its text or that of a cause has something to mask.</summary>
    public static void Note(Exception error, Func<string, string> mask)
    {
        var before = MaskOf(error);
        var text = Apply(before, $"{ExceptionText.Of(error)}\n{TextOf(error)}");
        if (Apply(mask, text) != text)
            s_masks.AddOrUpdate(error, Combine(before, mask)!);
    }

    /// <summary>The masks of an exception and its causes as one; null if they have none.</summary>
    public static Func<string, string>? MaskOf(Exception? error) => error switch
    {
        null => null,
        _ when s_masks.TryGetValue(error, out var mask) => mask,
        AggregateException several => several.InnerExceptions.Select(MaskOf).Aggregate((Func<string, string>?)null, Combine),
        _ => MaskOf(error.InnerException),
    };

    /// <summary>The exception itself, or a substitute if it has something to mask.</summary>
    public static Exception Of(Exception error) => MaskOf(error) is { } mask
        ? new RewrittenException(ExceptionText.Of(error), Apply(mask, TextOf(error) ?? ExceptionText.Of(error)))
        : error;

    /// <summary>The same for an error that callers get, so it keeps its code.</summary>
    public static DaybookException Of(DaybookException error, Func<string, string> mask)
    {
        Note(error, mask);
        if (MaskOf(error) is null)
            return error;
        if (error.InnerException is not { } cause)
            return new DaybookException(error.Code, ExceptionText.Of(error));
        Note(cause, mask);
        return new DaybookException(error.Code, ExceptionText.Of(error), Of(cause));
    }

    private static Func<string, string>? Combine(Func<string, string>? first, Func<string, string>? second) =>
        first is null || second is null ? first ?? second : text => second(first(text));

    private static string Apply(Func<string, string>? mask, string text) =>
        mask is null ? text : string.Concat(Frames.Split(text).Select((part, index) => index % 2 == 0 ? mask(part) : part));

    private static string? TextOf(Exception error)
    {
        try
        {
            return error.ToString();
        }
        catch (Exception)
        {
            return null; // its class may be the application's
        }
    }
}

/// <summary>Stands in for an exception whose text may not be logged as it is. Its text includes the type, causes and stack trace of the
/// original.</summary>
internal sealed class RewrittenException(string message, string text) : Exception(message)
{
    public override string ToString() => text;
}
