using System.Text.RegularExpressions;

namespace Daybook.Repository.Tests;

/// <summary>The application's loggers may throw, so each is wrapped where it enters. Core wraps the factory when a book starts.</summary>
public sealed partial class SafeLoggerTests
{
    [Fact]
    public void Every_logger_of_the_application_is_wrapped() => Repository.ExpectNone(
        from file in Repository.Files("src", ".cs")
        where !Exempt().IsMatch(file)
        from entry in Unwrapped(Repository.Read(file), isCore: file.StartsWith("src/Daybook.Core/", StringComparison.Ordinal))
        select $"{file}: {entry}",
        "Use CreateSafeLogger, or pass an injected logger to SafeLogger.Of.");

    [Theory]
    [InlineData("options.Logging.CreateLogger(name)", false)]
    [InlineData("services.GetRequiredService<ILoggerFactory>().CreateLogger<Book>()", true)]
    [InlineData("class Watch(ILogger<Watch> log);", true)]
    public void Unwrapped_logger_is_found(string code, bool isCore) => Assert.Single(Unwrapped(code, isCore));

    private static IEnumerable<string> Unwrapped(string code, bool isCore) =>
        from match in Entry().Matches(code)
        where match.Groups["name"] is { Success: true } name
            ? !code.Contains($"SafeLogger.Of({name.Value})", StringComparison.Ordinal)
            : !isCore || match.Groups["resolved"].Success
        select match.Value;

    [GeneratedRegex(@"ILogger<\w+>\?? (?<name>\w+)|(?<resolved>ILoggerFactory[>()?]+)?\.CreateLogger\b")]
    private static partial Regex Entry();

    [GeneratedRegex(@"/Daybook\.Templates/|/SafeLoggerFactory\.cs")]
    private static partial Regex Exempt();
}
