using System.CommandLine;
using Daybook.Core.Operations;

namespace Daybook.Cli.Nodes;

/// <summary>The option with which a node knows who asks.</summary>
internal static class NodeOptions
{
    /// <param name="variable">Looks up an environment variable.</param>
    public static Option<string?> Token(Func<string, string?> variable) => new("--token")
    {
        HelpName = "TOKEN",
        Description = $"A bearer token for a node that asks for one; or the variable {BookOperations.TokenVariable}.",
        DefaultValueFactory = _ => variable(BookOperations.TokenVariable),
    };
}
