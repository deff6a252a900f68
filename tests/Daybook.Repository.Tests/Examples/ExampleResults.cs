using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Daybook.Repository.Tests.Examples;

/// <summary>
/// Runs in the child process, and writes down what a program prints and what its awaited calls return. It leaves out ids, times and
/// positions, and describes Daybook's types by named members, so that a new member is not a change.
/// </summary>
public static class ExampleResults
{
    public const string FileName = "example-results.txt";

    private static readonly string s_file = Path.GetFullPath(FileName);
    private static readonly Lock s_lock = new();
    private static readonly string[] s_members = ["Stream", "Version", "Type", "State", "Documents", "Items"];

    private static readonly (string Pattern, string Instead)[] s_varying =
    [
        (@"\b[0-9a-f]{8}(-?[0-9a-f]{4}){3}-?[0-9a-f]{12}\b", "<id>"),
        (@"(\d{4}-\d\d-\d\dT|\d\d/\d\d/\d{4} )[\d:.]+( ?[+-]\d\d:\d\d|Z)?", "<time>"),
        (@"\b\d+@\d+\b", "<position>"),
    ];

    public static void Print(object? value) => Write("prints", value as string ?? Describe(value) ?? $"{value}");

    public static Task PrintAsync(object? value)
    {
        Print(value);
        return Task.CompletedTask;
    }

    public static async Task<T> Watch<T>(string call, Task<T> result) => Seen(call, await result);

    public static async Task<T> Watch<T>(string call, ValueTask<T> result) => Seen(call, await result);

    /// <summary>Takes what has no result, such as a scenario. That throws if its expectations are not met.</summary>
    public static T Watch<T>(string call, T awaitable) => awaitable;

    private static T Seen<T>(string call, T value)
    {
        if (Describe(value) is { } text)
            Write(call, text);
        return value;
    }

    /// <summary>Null for what is not data, such as a book or a connection.</summary>
    private static string? Describe(object? value) => value switch
    {
        null => "null",
        Outcome.Accepted accepted => $"accepted at version {accepted.Version} with result {Describe(accepted.Result)}",
        Outcome.Rejected rejected => $"rejected as {rejected.Reason}",
        Outcome.Conflict conflict => $"conflict, {conflict.Stream} is at version {conflict.Actual}",
        Outcome => "in doubt",
        IConvertible simple => simple.ToString(CultureInfo.InvariantCulture),
        StreamId or StreamVersion or Version => $"{value}",
        IDictionary map => $"[{string.Join(", ", map.Keys.Cast<object>().Select(key => $"{key}: {Describe(map[key])}").Order())}]",
        IEnumerable items => items.Cast<object?>().Select(Describe).ToList() is var all && !all.Contains(null)
            ? $"[{string.Join(", ", all)}]" : null,
        _ when value.GetType().Assembly == typeof(ExampleResults).Assembly => JsonSerializer.Serialize(value),
        _ => MembersOf(value) is { Length: > 0 } members ? $"({members})" : null,
    };

    private static string MembersOf(object value) => string.Join(", ",
        from name in s_members
        let property = value.GetType().GetProperty(name, BindingFlags.Public | BindingFlags.Instance)
        where property is not null && value.GetType().GetMethod("<Clone>$") is not null // only records
        select $"{name} {Describe(property.GetValue(value))}");

    private static void Write(string source, string text)
    {
        var line = s_varying.Aggregate(text.ReplaceLineEndings(" "), (rest, mask) => Regex.Replace(rest, mask.Pattern, mask.Instead));
        lock (s_lock)
            File.AppendAllLines(s_file, [$"{source}: {line}".TrimEnd()]);
    }
}
