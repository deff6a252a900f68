using System.Text.Json;
using Daybook.Terminals;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Tests.Engine;

public sealed class TerminalTextTests
{
    [Theory]
    [InlineData("a\e[2Jb\a", @"a\u001B[2Jb\u0007")]
    [InlineData("\u009B\u007F\u202E", @"\u009B\u007F\u202E")]
    [InlineData("over\rwritten", @"over\u000Dwritten")]
    [InlineData("a\tb\r\nc\nü\U0001F600", "a\tb\r\nc\nü\U0001F600")]
    public async Task Writer_escapes_all_but_the_layout(string text, string expected)
    {
        using var output = new StringWriter();
        var writer = TerminalText.Escaping(output);
        await writer.WriteAsync(text);
        writer.Write(text.AsSpan());
        Assert.Equal(expected + expected, output.ToString());
    }

    [Fact]
    public void Json_keeps_its_meaning() =>
        Assert.Equal("\\\u009B", JsonElement.Parse(TerminalText.Escape("\"\\\\\u009B\"")).GetString());

    [Fact]
    public void Logger_escapes_the_message_its_arguments_and_the_causes_of_its_exception()
    {
        var logged = new List<string>();
        var failure = new InvalidOperationException("outer", new FormatException("in\ener"));
        TerminalText.Escaping(new Collector(logged)).LogError(failure, "Failed: {Reason}", "a\nb");
        Assert.Equal([@"Failed: a\u000Ab", @"a\u000Ab"], logged[..2]);
        Assert.Contains(@"FormatException: in\u001Bner", logged[2], StringComparison.Ordinal);
    }

    private sealed class Collector(List<string> logged) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter) =>
            logged.AddRange(formatter(state, exception), $"{((IEnumerable<KeyValuePair<string, object?>>)state!).First().Value}",
                $"{exception}");
    }
}
