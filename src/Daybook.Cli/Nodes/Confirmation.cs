using System.CommandLine;

namespace Daybook.Cli.Nodes;

/// <summary>The option <c>--yes</c> of a command that cannot be undone. Without it, the user must type a word at a terminal.</summary>
internal sealed class Confirmation
{
    /// <summary>Replaces the terminal, for tests.</summary>
    internal static AsyncLocal<Func<string?>> Answer { get; } = new();

    public Option<bool> Option { get; } = new("--yes") { Description = "Do not ask for confirmation." };

    /// <param name="words">The command line.</param>
    /// <param name="action">Names what is confirmed, at the start of a sentence.</param>
    /// <param name="prompt">Says what to type.</param>
    /// <param name="expected">What the user must type.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it was not confirmed.</exception>
    public async Task RequireAsync(ParseResult words, string action, string prompt, string expected)
    {
        if (words.GetValue(Option))
            return;
        if ((Answer.Value ?? (Console.IsInputRedirected ? null : Console.ReadLine)) is { } read)
        {
            await words.InvocationConfiguration.Error.WriteLineAsync(prompt).ConfigureAwait(false);
            if (read()?.Trim() == expected)
                return;
        }
        throw new DaybookException(ErrorCode.InvalidArgument,
            $"{action} was not confirmed, so nothing was changed. It cannot be undone. Add --yes to confirm it.");
    }
}
