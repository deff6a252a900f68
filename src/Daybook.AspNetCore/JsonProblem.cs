using System.Text.Json;

namespace Daybook.AspNetCore;

/// <summary>Says what is wrong with a JSON body in the terms of its sender, who knows fields and not the types behind them.</summary>
internal static class JsonProblem
{
    private const string Missing = "missing required properties including: ";

    // The phrases of System.Text.Json. A message without any of them is about the text itself, such as a missing bracket.
    private static readonly (string Phrase, string Problem)[] s_known =
    [
        ("could not be mapped", "there is no such field"),
        ("Duplicate property", "the field appears twice"),
        ("allow null", "it must not be null"),
        ("could not be converted", "the value has the wrong type or format"),
    ];

    /// <summary>The problem as a sentence that begins with the path of the field.</summary>
    public static string Of(JsonException e) => Of(e.Path, Problem(e.Message));

    /// <inheritdoc cref="Of(JsonException)"/>
    public static string Of(string? path, string problem) => path is null or "$" ? $"{problem}." : $"{path}: {problem}.";

    /// <summary>The path of the field. For missing fields it is that of the first, where the exception has that of their object.</summary>
    public static string? FieldOf(JsonException e) =>
        e.Message.Split(Missing, 2) is [_, var names] && names.Split('\'') is ["", var first, ..] ? $"{e.Path}.{first}" : e.Path;

    private static string Problem(string message)
    {
        var end = message.IndexOf(" Path: ", StringComparison.Ordinal);
        message = (end < 0 ? message : message[..end]).Replace(" Change the reader options.", "", StringComparison.Ordinal).TrimEnd('.');
        var missing = message.IndexOf(Missing, StringComparison.Ordinal);
        return missing >= 0
            ? $"The body is missing {message[(missing + Missing.Length)..]}"
            : s_known.FirstOrDefault(known => message.Contains(known.Phrase, StringComparison.Ordinal)).Problem ?? message;
    }
}
