using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;

namespace Daybook.Cli.Views;

/// <summary>An option that takes a time. A time without an offset is UTC, as the times of events are printed.</summary>
internal static class TimeOption
{
    public static Option<DateTimeOffset?> Create(string name, string description) =>
        new(name) { HelpName = "TIME", Description = description, CustomParser = Parse };

    private static DateTimeOffset? Parse(ArgumentResult given)
    {
        var text = given.Tokens.Single().Value;
        if (DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time))
            return time;
        given.AddError($"'{text}' is not a valid time. Use the form 2026-12-22T06:30:00Z.");
        return null;
    }
}
