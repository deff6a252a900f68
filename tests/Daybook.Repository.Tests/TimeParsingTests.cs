using System.Text.RegularExpressions;

namespace Daybook.Repository.Tests;

/// <summary>.NET reads a time without an offset in the machine's zone, and each of its parsers takes other forms. So all text from outside
/// goes through <c>TimeText</c>.</summary>
public sealed partial class TimeParsingTests
{
    /// <summary>The parser, and the code that reads back what Daybook itself has formatted, or parses the keys of aggregates.</summary>
    private static readonly string[] Exempt =
    [
        "TimeText.cs", "TypedText.cs", "KeyFormats.cs", "KeyParser.cs", "QueryValue.cs", "PlanConditions.cs", "BackupObjects.cs",
        "MembershipRow.cs", "OfferConverters.cs",
    ];

    [Fact]
    public void Only_TimeText_parses_times_and_nothing_uses_the_zone_of_the_machine() => Repository.ExpectNone(
        from file in Repository.Files("src", ".cs")
        where !Exempt.Contains(Path.GetFileName(file)) && !file.StartsWith("src/Daybook.Analyzers/", StringComparison.Ordinal)
        from line in Repository.Lines(file).Index()
        where OtherWay().IsMatch(line.Item)
        select $"{file}:{line.Index + 1}: {line.Item.Trim()}",
        "Use TimeText.Read, TypedText.TryParse for an argument of any type, or TimeOption in the tool.");

    [Theory]
    [InlineData("DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var due)")]
    [InlineData("DateTime.ParseExact(text, form, culture)")]
    [InlineData("T.TryParse(text, CultureInfo.InvariantCulture, out var value)")]
    [InlineData("line.GetProperty(\"time\").GetDateTimeOffset()")]
    [InlineData("reader.TryGetDateTime(out var time)")]
    [InlineData("new Option<DateTimeOffset?>(\"--after\")")]
    [InlineData("Argument<DateTime> _time = new(\"time\");")]
    [InlineData("time.ToLocalTime()")]
    public void Other_way_is_found(string code) => Assert.Matches(OtherWay(), code);

    [GeneratedRegex("""
        \b(DateTime|DateTimeOffset|DateOnly|TimeOnly|T)\.(Try)?Parse | \.GetDateTime(Offset)?\(\) | \.TryGetDateTime | Convert\.ToDateTime
        | new\ (Option|Argument)<Date | (Option|Argument)<Date\w+\??>\ \w+\ =\ new\( | ToLocalTime\( | \.LocalDateTime | TimeZoneInfo\.Local
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex OtherWay();
}
