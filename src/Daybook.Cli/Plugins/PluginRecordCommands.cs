using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Cli.Nodes;
using Daybook.Cli.Reports;
using Daybook.Plugins;

namespace Daybook.Cli.Plugins;

/// <summary><c>daybook plugins record</c>: the plugins that silos and replicas load from the book. It needs no running node.</summary>
internal static class PluginRecordCommands
{
    private const string NoRecord = "The book has no record of plugins. The next silo or replica that starts records those in its folder.";

    public static Command Create() =>
        new("record", "Show, replace or remove the plugins that a book has recorded.") { Show(), Replace(), Remove() };

    private static Command Show()
    {
        var (place, command) = (new BookPlace(), new Command("show", "List the recorded plugins."));
        var report = new Report<AgreedPlugin>(
            ("plugin", each => each.Name), ("version", each => each.Version), ("ledger", each => each.Ledger),
            ("previous", each => each.Previous?.Version));
        report.AddTo(command);
        return command.Runs(place, async (book, words, token) =>
        {
            await book.Stored.CountPartitionsAsync(token).ConfigureAwait(false);
            var record = await AgreedPlugins.ReadAsync(book.Stored, token).ConfigureAwait(false);
            await report.WriteAsync(words, record?.Plugins.Serving ?? [], record is null ? NoRecord : "The record lists no plugins.")
                .ConfigureAwait(false);
        }, readsAll: false);
    }

    private static Command Replace()
    {
        var (place, confirmation) = (new BookPlace { IsWritable = true }, new Confirmation());
        var folder = new Argument<string>("folder") { Description = "The folder that has one subfolder for each plugin." };
        var command = new Command("replace", "Load the plugins in a folder, which runs their code, and record only these.")
        {
            folder, confirmation.Option,
        };
        return command.Runs(place, async (book, words, token) =>
        {
            await confirmation.RequireAsync(words, "The replacement", "Type 'replace' to replace all recorded plugins.", "replace")
                .ConfigureAwait(false);
            var recorded = await PluginRepair.ReplaceAsync(book.Stored, words.GetRequiredValue(folder), token).ConfigureAwait(false);
            var names = string.Join(", ", recorded.Serving.Select(plugin => $"{plugin.Name} {plugin.Version}"));
            await words.InvocationConfiguration.Output.WriteLineAsync($"Recorded {names}. Start the nodes.").ConfigureAwait(false);
        }, readsAll: false);
    }

    private static Command Remove()
    {
        var (place, confirmation) = (new BookPlace { IsWritable = true }, new Confirmation());
        var command = new Command("remove", "Remove the record, so that the next node that starts records its folder.")
        {
            confirmation.Option,
        };
        return command.Runs(place, async (book, words, token) =>
        {
            await confirmation.RequireAsync(words, "The removal", "Type 'remove' to remove the record of plugins.", "remove")
                .ConfigureAwait(false);
            var result = await PluginRepair.RemoveAsync(book.Stored, token).ConfigureAwait(false) ? "Removed." : "Nothing was changed.";
            await words.InvocationConfiguration.Output.WriteLineAsync($"{result} {NoRecord}").ConfigureAwait(false);
        }, readsAll: false);
    }
}
