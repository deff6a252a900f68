using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Cli.Views;

namespace Daybook.Cli.Copies;

/// <summary><c>daybook side-effects</c>: the switch for the reactions, outlets and timers of a copy.</summary>
internal static class SideEffectCommands
{
    public const string AreOff = "Reactions, outlets and timers are off. Run 'daybook side-effects on' to start them.";

    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable) =>
        new("side-effects", "Show and turn on the reactions, outlets and timers of a copy.") { Status(variable), On() };

    private static Command Status(Func<string, string?> variable)
    {
        var place = new ViewedPlace(variable);
        var command = new Command("status", "Show whether reactions, outlets and timers run. Exits with 1 if they are off.");
        return command.Runs(place, async (book, words, token) =>
        {
            var areOff = await book.AreSideEffectsOffAsync(token).ConfigureAwait(false);
            await words.InvocationConfiguration.Output.WriteLineAsync(areOff ? AreOff : "Reactions, outlets and timers are on.")
                .ConfigureAwait(false);
            return areOff ? 1 : 0;
        }, readsAll: false);
    }

    private static Command On()
    {
        var place = new BookPlace { IsWritable = true };
        var command = new Command("on", "Start reactions, outlets and timers. They catch up on all that happened while they were off.");
        return command.Runs(place, async (book, words, token) =>
        {
            await book.Stored.CountPartitionsAsync(token).ConfigureAwait(false);
            await words.InvocationConfiguration.Output.WriteLineAsync(await book.Stored.TurnOnSideEffectsAsync(token).ConfigureAwait(false)
                ? "Reactions, outlets and timers are now on. Running processes need no restart."
                : "Reactions, outlets and timers were already on. Nothing was changed.").ConfigureAwait(false);
        }, readsAll: false);
    }
}
