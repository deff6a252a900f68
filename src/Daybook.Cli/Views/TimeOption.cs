using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;

namespace Daybook.Cli.Views;

/// <summary>An option that takes a time. A time without an offset is UTC, as the times of events are printed.</summary>
internal sealed class TimeOption : Option<DateTimeOffset?>
{
    private TimeOption(string name)
        : base(name)
    {
    }

    public static Option<DateTimeOffset?> Create(string name, string description) =>
        new TimeOption(name) { HelpName = "TIME", Description = description, CustomParser = Parse };

    /// <summary>The <see cref="WarningFor"/> each time option of a command line that needs one.</summary>
    public static IEnumerable<string> WarningsOf(ParseResult words) => words.CommandResult.Children.OfType<OptionResult>()
        .Where(given => given.Option is TimeOption).SelectMany(given => given.Tokens).Select(token => WarningFor(token.Value))
        .OfType<string>();

    /// <summary>Says how a form such as <c>03/04/2026</c> was read; null for a form with only one meaning.</summary>
    public static string? WarningFor(string? text) => TimeText.Read(text) is null && TimeText.ReadLoosely(text) is { } time
        ? string.Create(CultureInfo.InvariantCulture,
            $"Warning: '{text}' is read as {time.UtcDateTime:s}Z. Write times in that form, which has only one meaning.")
        : null;

    private static DateTimeOffset? Parse(ArgumentResult given)
    {
        var text = given.Tokens.Single().Value;
        if (TimeText.ReadLoosely(text) is { } time)
            return time;
        given.AddError($"'{text}' is not a valid time. Use the form 2026-12-22T06:30:00Z.");
        return null;
    }
}
