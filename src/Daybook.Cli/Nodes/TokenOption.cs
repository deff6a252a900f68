using System.CommandLine;
using Daybook.Core.Operations;

namespace Daybook.Cli.Nodes;

/// <summary>The option that authenticates the tool to a node.</summary>
/// <param name="variable">Looks up an environment variable.</param>
internal sealed class TokenOption(Func<string, string?> variable)
{
    /// <summary>The variable is not its default value, which the help would print.</summary>
    public Option<string?> Option { get; } = new("--token")
    {
        HelpName = "TOKEN",
        Description = $"A bearer token for the node. Default: the variable {BookOperations.TokenVariable}.",
    };

    public string? Find(ParseResult words) => words.GetValue(Option) ?? variable(BookOperations.TokenVariable);
}
