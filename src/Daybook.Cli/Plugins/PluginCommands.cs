using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Cli.Nodes;
using Daybook.Cli.Reports;
using Daybook.Core.Operations;
using Daybook.Files;
using Daybook.Plugins;

namespace Daybook.Cli.Plugins;

/// <summary><c>daybook plugins</c>: those that serve in a node, and signatures for hosts that demand them.</summary>
internal static class PluginCommands
{
    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable) =>
        new("plugins", "List, sign and repair plugins.") { List(variable), Sign(), PluginRecordCommands.Create() };

    private static Command List(Func<string, string?> variable)
    {
        var place = new NodePlace(variable);
        var report = new Report<PluginRow>(
            ("plugin", each => each.Name), ("version", each => each.Version), ("commands", each => string.Join(", ", each.Commands)),
            ("quarantined", each => each.Quarantined.Count == 0 ? null
                : string.Join("; ", each.Quarantined.Select(failed => $"{failed.Key}: {failed.Value.ReplaceLineEndings(" ")}"))));
        var list = new Command("list", "List a node's plugins. Exits with 1 if one of their commands is quarantined.");
        report.AddTo(list);
        return list.Runs(place, async (book, words, token) =>
        {
            var plugins = await book.PluginsAsync(token).ConfigureAwait(false);
            await report.WriteAsync(words, plugins, "No plugins are loaded.").ConfigureAwait(false);
            return plugins.All(plugin => plugin.Quarantined.Count == 0) ? 0 : 1;
        });
    }

    private static Command Sign()
    {
        var folder = new Argument<string>("folder") { Description = "The folder of the plugin." };
        var key = new Option<string>("--key") { HelpName = "FILE", Description = "The private EC key (PEM).", Required = true };
        var sign = new Command("sign", "Sign all files of a plugin.") { folder, key };
        sign.SetAction(async (words, token) =>
        {
            PluginSignature.Sign(words.GetRequiredValue(folder),
                await TextFile.ReadAsync(words.GetRequiredValue(key), token).ConfigureAwait(false));
            await words.InvocationConfiguration.Output.WriteLineAsync($"The plugin in '{words.GetRequiredValue(folder)}' is signed.")
                .ConfigureAwait(false);
        });
        return sign;
    }
}
