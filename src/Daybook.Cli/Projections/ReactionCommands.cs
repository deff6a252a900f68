using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Cli.Views;
using Daybook.Core.Operations;

namespace Daybook.Cli.Projections;

/// <summary><c>daybook reactions</c>: how far the reactions of a book are, and what operators do to them.</summary>
internal static class ReactionCommands
{
    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable)
    {
        var (place, report) = (new ReadModelPlace(variable, null), new RunReport());
        var list = new Command("list", "Show the lag and errors of reactions. Exits with 1 if one is stuck.");
        report.AddTo(list);
        place.AddTo(list);
        list.SetAction(async (words, token) =>
        {
            var runs = await place.ReactionsAsync(words, token).ConfigureAwait(false);
            var ifEmpty = place.IsFolder(words)
                ? "No abandoned reactions found. To see the others, specify a running node as http://HOST:PORT."
                : "No reactions found.";
            await report.WriteAsync(words, runs, ifEmpty).ConfigureAwait(false);
            return RunReport.ExitCodeOf(runs);
        });
        var book = new ViewedPlace(variable, isWritable: true);
        var pauses = new PauseCommands(
            "reaction or outlet", BookOperations.NameOfReaction, (words, token) => book.OpenAsync(words, token, readsAll: false));
        var pause = pauses.Pause();
        var resume = pauses.Resume();
        book.AddTo(pause);
        book.AddTo(resume);
        return new Command("reactions", "List, pause, resume and rewind reactions, and retire removed ones.")
        {
            list, pause, resume, RewindCommand.Create(variable), Retire(),
        };
    }

    private static Command Retire()
    {
        var (place, name) = (new BookPlace { IsWritable = true }, new Argument<string>("name") { Description = "The reaction or outlet." });
        var retire = new Command("retire", "Retire a removed reaction, so that the events it has not handled can be deleted.")
        {
            name,
        };
        return retire.Runs(place, async (book, words, token) =>
        {
            await ConsumerRegistry.Of(book.Stored).RetireReactionAsync(words.GetRequiredValue(name), token).ConfigureAwait(false);
            await words.InvocationConfiguration.Output.WriteLineAsync($"'{words.GetRequiredValue(name)}' is retired.")
                .ConfigureAwait(false);
        }, readsAll: false);
    }
}
