using System.Reflection;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;

namespace Daybook.Repository.Tests;

/// <summary>docs/reference/log-events.md names every log event, by an id that no other event has.</summary>
public sealed partial class LogEventTests
{
    private const BindingFlags Any =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    [Fact]
    public void Table_of_log_events_has_a_row_for_every_message_and_agrees_with_it()
    {
        var written = Assemblies.All.SelectMany(assembly => assembly.GetTypes()).SelectMany(type => type.GetMethods(Any))
            .Select(method => method.GetCustomAttribute<LoggerMessageAttribute>()).OfType<LoggerMessageAttribute>()
            .Select(log => $"{log.EventId} {log.Level} {log.Message}").ToList();
        var documented = Row().Matches(File.ReadAllText(Path.Combine(Repository.Root, "docs", "reference", "log-events.md")))
            .Select(row => $"{row.Groups[1].Value} {row.Groups[2].Value} {row.Groups[3].Value}").ToList();
        Assert.True(written.Count > 40, $"only {written.Count} were found");
        Assert.Equal(written.Order(StringComparer.Ordinal), documented.Order(StringComparer.Ordinal));
        Assert.Equal(written.Count, written.DistinctBy(log => log.Split(' ')[0]).Count());
    }

    [GeneratedRegex(@"^\| (\d{4}) \| (\w+) \| ([^|]+) \|", RegexOptions.Multiline)]
    private static partial Regex Row();
}
