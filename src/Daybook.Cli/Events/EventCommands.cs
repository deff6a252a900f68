using System.CommandLine;
using Daybook.Cli.Progress;
using Daybook.Cli.Views;

namespace Daybook.Cli.Events;

/// <summary><c>daybook events</c>: events of all streams.</summary>
internal static class EventCommands
{
    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable) =>
        new("events", "Search or follow the events of all streams.") { Find(variable), Tail(variable) };

    private static Command Find(Func<string, string?> variable)
    {
        var (place, query, lines) = (new ViewedPlace(variable), new EventQuery(), new EventLines());
        var most = new Option<int>("--limit") { HelpName = "N", Description = "Stop after N events.",
            DefaultValueFactory = _ => int.MaxValue };
        var command = new Command("find",
            "Show the events that match all filters, partition by partition. Exits with 1 if there are none.") { most };
        query.AddTo(command);
        lines.AddTo(command);
        place.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            await using var book = await query.OpenAsync(place, words, token).ConfigureAwait(false);
            var events = await book.OpenEventsAsync(withCopies: false, query.Only(words), token).ConfigureAwait(false);
            var found = await ProgressLines.RunAsync(words.InvocationConfiguration.Error, "events", events,
                read => lines.WriteAsync(words, read.Where(query.Of(words)).Take(words.GetValue(most)))).ConfigureAwait(false);
            return found > 0 ? 0 : 1;
        });
        return command;
    }

    private static Command Tail(Func<string, string?> variable)
    {
        var (place, query, lines) = (new ViewedPlace(variable), new EventQuery(), new EventLines());
        var last = new Option<int>("--last") { HelpName = "N", Description = "The number of events to show.",
            DefaultValueFactory = _ => 10 };
        var follow = new Option<bool>(
            "--follow") { Description = "Keep printing new events until Ctrl+C. Not available for a folder." };
        var command = new Command("tail", "Show the latest events that match all filters, in time order.") { last, follow };
        query.AddTo(command);
        lines.AddTo(command);
        place.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            if (words.GetValue(follow) && place.IsClosed(words))
                throw new DaybookException(ErrorCode.InvalidArgument,
                    "--follow needs a running book, but the tool reads a folder only while it is closed. Omit --follow, or specify " +
                    "the running node as http://HOST:PORT.");
            await using var book = await query.OpenAsync(place, words, token).ConfigureAwait(false);
            var events = await book.TailAsync(words.GetValue(last), query.Of(words), query.Only(words), words.GetValue(follow), token)
                .ConfigureAwait(false);
            await lines.WriteAsync(words, events).ConfigureAwait(false);
        });
        return command;
    }
}
