using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Processes;

namespace Daybook.Postgres.Tests.History;

/// <summary>Runs the commands of docs/deploy/postgres.md in a shell, as they stand in the page.</summary>
internal static class Runbook
{
    /// <summary>The code blocks of a section, in order.</summary>
    internal static string[] StepsOf(string heading) =>
        [.. Checkout.Read("docs", "deploy", "postgres.md").Split($"\n## {heading}\n")[1].Split("\n#")[0]
            .Split("```").Where((_, i) => i % 2 == 1)];

    /// <param name="commands">A code block.</param>
    /// <param name="variables">The environment, each as <c>NAME=value</c>.</param>
    /// <returns>The output.</returns>
    internal static async Task<string> RunAsync(string commands, params string[] variables)
    {
        await DebianTool.RequireAsync("pg_dump", "postgresql-client-15");
        var tool = Path.Combine(AppContext.BaseDirectory, "Daybook.Cli.dll");
        return (await Tool.RunAsync("env",
            [.. variables, $"TOOL={tool}", "bash", "-e", "-o", "pipefail", "-c", $"daybook() {{ dotnet \"$TOOL\" \"$@\"; }}\n{commands}"]))
            .Succeeded();
    }
}
