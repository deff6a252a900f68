using System.CommandLine;

namespace Daybook.Compatibility.Tests.Pinned;

/// <summary>Lists a program's commands, and for each command its arguments in their order and the options that it accepts.</summary>
internal static class CommandLines
{
    public static IEnumerable<string> Of(string program, Command command) => Of(program, command, []);

    private static IEnumerable<string> Of(string path, Command command, IEnumerable<Option> inherited)
    {
        Option[] options = [.. inherited, .. command.Options];
        var below = command.Subcommands.SelectMany(
            sub => sub.Aliases.Prepend(sub.Name).SelectMany(name => Of($"{path} {name}", sub, options.Where(option => option.Recursive))));
        return
        [
            path,
            .. command.Arguments.Select((argument, index) => $"{path} {Text(argument, index)}"),
            .. options.SelectMany(option => option.Aliases.Prepend(option.Name).Select(name => $"{path} {Text(option, name)}")),
            .. below,
        ];
    }

    private static string Text(Argument argument, int index) =>
        $"<{index + 1}:{argument.Name}>{(argument.Arity.MaximumNumberOfValues > 1 ? "..." : "")}" +
        (argument is { Arity.MinimumNumberOfValues: > 0, HasDefaultValue: false } ? ReleasedLists.Required : "");

    private static string Text(Option option, string name) =>
        $"{name}{(option.Arity.MinimumNumberOfValues > 0 ? "=VALUE" : "")}" +
        (option is { Required: true, HasDefaultValue: false } && name == option.Name ? ReleasedLists.Required : "");
}
