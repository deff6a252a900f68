using System.CommandLine;
using System.Text.Json;
using Daybook.Cli.Books;
using Daybook.Cli.Reports;
using Daybook.Cli.Views;
using Daybook.Coordination;

namespace Daybook.Cli.Upgrades;

/// <summary><c>daybook upgrade</c>: shows and raises the level of a book.</summary>
internal static class UpgradeCommands
{
    private static readonly JsonSerializerOptions s_json = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable) =>
        new("upgrade", "Show and finalize an upgrade of Daybook.") { Status(variable), Finalize(variable) };

    /// <summary>The level and what to do about it.</summary>
    public static string Describe(UpgradeStatus status) => status switch
    {
        { IsFinalized: true } => $"The book is at level {status.Level}, the newest.",
        _ when status.Level < BookLevels.V06 =>
            $"The book is at level {status.Level}. It migrates to level {BookLevels.V06} when an application of this release opens it. " +
            "Stop all processes of earlier releases and take a backup first.",
        { IsFinalizing: true } =>
            $"The book is being raised from level {status.Level} to {status.NewestLevel}, and older releases cannot start. If that was " +
            "interrupted, run 'daybook upgrade finalize' again.",
        { OlderProcesses: [_, ..] } =>
            $"The book is at level {status.Level}. Stop or upgrade the older processes before you run 'daybook upgrade finalize'.",
        _ => $"The book is at level {status.Level}, so you can still roll Daybook back. Run 'daybook upgrade finalize' to raise it to " +
            $"{status.NewestLevel}.",
    };

    private static Command Status(Func<string, string?> variable)
    {
        var (place, json) = (new ViewedPlace(variable), new Option<bool>("--json") { Description = "Print JSON." });
        var command = new Command("status", "Show the book's level, running processes of older releases, and unfinished upgrade steps.")
        {
            json,
        };
        return command.Runs(place, async (book, words, token) =>
        {
            var status = await book.QueryAsync<UpgradeStatus>(token).ConfigureAwait(false);
            var output = words.InvocationConfiguration.Output;
            if (words.GetValue(json))
                await LineWriter.KeepingLayout(output).WriteLineAsync(JsonSerializer.Serialize(status, s_json)).ConfigureAwait(false);
            else
                await LineWriter.WriteLinesAsync(output, LinesOf(status)).ConfigureAwait(false);
        }, readsAll: false);
    }

    private static Command Finalize(Func<string, string?> variable)
    {
        var place = new ViewedPlace(variable, isWritable: true);
        var command = new Command("finalize",
            "Raise the book to the newest level. This cannot be undone: older releases can no longer open it. Fails while one is running.");
        return command.Runs(place, async (book, words, token) =>
        {
            var before = await book.QueryAsync<UpgradeStatus>(token).ConfigureAwait(false);
            if (!before.IsFinalized)
                await book.FinalizeUpgradeAsync(token).ConfigureAwait(false);
            await words.InvocationConfiguration.Output.WriteLineAsync(before.IsFinalized
                ? $"The book is already at level {before.Level}. Nothing was changed."
                : $"The book is now at level {before.NewestLevel}. Older releases can no longer open it.").ConfigureAwait(false);
        }, readsAll: false);
    }

    private static IEnumerable<string> LinesOf(UpgradeStatus status) =>
    [
        Describe(status),
        .. status.OlderProcesses switch
        {
            null => ["Older processes: unknown, because the coordinator cannot list them"],
            [] => ["Older processes: none"],
            var older => older.Select(name => $"  {name}").Prepend("Older processes:"),
        },
        .. status.PendingSteps is [] ? ["Unfinished steps: none"]
            : status.PendingSteps.Select(step => $"  {step.Name}: {step.Done} of {step.Total} partitions done")
                .Prepend("Unfinished steps, which the application runs:"),
    ];
}
