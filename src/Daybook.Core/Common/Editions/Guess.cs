using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>Something that Daybook assumes about a type because the code does not declare it. Each one is logged at startup.</summary>
/// <param name="Type">The name of the type.</param>
/// <param name="Assumption">What is assumed and why, as a clause without a final period.</param>
/// <param name="Remedy">How to declare it, as a sentence without a final period.</param>
internal sealed record Guess(string Type, string Assumption, string Remedy)
{
    public void Log(ILogger logger) => GuessLog.Guessed(logger, Type, Assumption, Remedy);
}

internal static partial class GuessLog
{
    [LoggerMessage(1205, LogLevel.Warning, "Daybook has to guess for '{Type}': {Assumption}. {Remedy}")]
    public static partial void Guessed(ILogger logger, string type, string assumption, string remedy);
}
