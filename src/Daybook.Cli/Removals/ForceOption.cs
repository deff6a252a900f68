using System.CommandLine;

namespace Daybook.Cli.Removals;

/// <summary>The tool's form of <see cref="RemovalOptions.Force"/>.</summary>
internal static class ForceOption
{
    public static Option<bool> Create() => new("--force")
    {
        Description = "Proceed past stopped consumers and unreachable read models. The report names them.",
    };
}
