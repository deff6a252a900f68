using System.CommandLine;
using System.Text.Json;
using Daybook.Cli.Views;

namespace Daybook.Cli.Aggregates;

/// <summary><c>daybook aggregates as-of</c>: the states of aggregates at one time, with only whole transactions.</summary>
internal static class AsOfCommand
{
    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable)
    {
        var (place, tenant, application) = (new ViewedPlace(variable), new TenantOption(), AggregateCommands.ApplicationOption());
        var time = new Argument<string>("time") { Description = "A time such as 2026-03-31T17:00:00Z, or a date for the end of that day." };
        var keys = new Argument<string[]>("aggregates") { Description = "The category and key of each, such as order/42.",
            Arity = ArgumentArity.OneOrMore };
        var zone = new Option<string?>("--time-zone") { HelpName = "ZONE",
            Description = "The zone of a date, or of a time without an offset, such as Europe/Berlin. Default: UTC." };
        var command = new Command("as-of", "Print the states of aggregates as they were at a time, as JSON.")
        {
            time, keys, zone, application,
        };
        tenant.AddTo(command);
        place.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            var at = AsOfTime.Parse(words.GetRequiredValue(time), words.GetValue(zone));
            var streams = Array.ConvertAll(words.GetRequiredValue(keys), key => tenant.Stream(words, key));
            await using var book = await place.OpenAsync(words, token).ConfigureAwait(false);
            var states = await book.StatesAsOfAsync(streams, at, words.GetValue(application), ApplicationContext.LoadApplication,
                warning => words.InvocationConfiguration.Error.WriteLine($"daybook: {warning}"), token).ConfigureAwait(false);
            var rows = streams.Zip(states, (stream, past) => new Row(stream.Value, at.UtcDateTime, past.Version, past.State));
            await AggregateCommands.PrintAsync(words, rows).ConfigureAwait(false);
            return 0;
        });
        return command;
    }

    private sealed record Row(string Stream, DateTime AsOf, long Version, JsonElement State);
}
