using System.CommandLine;
using Daybook.Cli.Reports;
using Daybook.Terminals;

namespace Daybook.Cli.Completion;

/// <summary><c>daybook completion</c> prints a script with which a shell completes the words of the tool;
/// the script asks <c>daybook complete</c>.</summary>
internal static class CompletionCommands
{
    private static readonly Dictionary<string, string> s_scripts = new(StringComparer.Ordinal)
    {
        ["bash"] = """
            _daybook() {
                local IFS=$'\n'
                COMPREPLY=($(compgen -W "$(daybook complete --position "$COMP_POINT" "$COMP_LINE" 2>/dev/null)" -- "${COMP_WORDS[COMP_CWORD]}"))
            }
            complete -o default -F _daybook daybook
            """,
        ["zsh"] = """
            _daybook() {
                local -a found
                found=("${(@f)$(daybook complete "$BUFFER" 2>/dev/null)}")
                compadd -- $found
            }
            compdef _daybook daybook
            """,
        ["fish"] = """
            complete -c daybook -f -a '(daybook complete (commandline -cp) 2>/dev/null)'
            """,
        ["pwsh"] = """
            Register-ArgumentCompleter -Native -CommandName daybook -ScriptBlock {
                param($word, $line, $position)
                daybook complete --position $position "$line" | ForEach-Object { [System.Management.Automation.CompletionResult]::new($_, $_, 'ParameterValue', $_) }
            }
            """,
    };

    /// <summary>Prints the script of a shell.</summary>
    public static Command Script()
    {
        var shell = new Argument<string>("shell") { Description = "The shell." };
        shell.AcceptOnlyFromAmong([.. s_scripts.Keys]);
        var command = new Command("completion", "Print a shell completion script.") { shell };
        command.SetAction((words, _) => WriteLineAsync(words, s_scripts[words.GetRequiredValue(shell)]));
        return command;
    }

    /// <summary>Prints what can stand at a place of a command line.</summary>
    /// <param name="tool">The commands.</param>
    public static Command Complete(Command tool)
    {
        var line = new Argument<string>("line") { Description = "What was typed so far, the name of the tool included." };
        var position = new Option<int?>("--position") { Description = "Where the cursor is; at the end if it is not given." };
        var command = new Command("complete", "Print what can follow; for the scripts of 'daybook completion'.") { line, position };
        command.Hidden = true;
        command.SetAction(async (words, _) =>
        {
            var typed = words.GetRequiredValue(line);
            foreach (var found in tool.Parse(typed).GetCompletions(Math.Min(words.GetValue(position) ?? typed.Length, typed.Length)))
                await WriteLineAsync(words, TerminalText.Escape(found.Label)).ConfigureAwait(false);
        });
        return command;
    }

    /// <summary>Ends the line with LF on every system, because bash on Windows takes a CR for part of the last word.</summary>
    private static Task WriteLineAsync(ParseResult words, string text) =>
        LineWriter.KeepingLayout(words.InvocationConfiguration.Output).WriteAsync($"{text}\n");
}
