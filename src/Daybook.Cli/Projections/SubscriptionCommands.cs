using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Cli.Reports;
using Daybook.Cli.Views;

namespace Daybook.Cli.Projections;

/// <summary><c>daybook subscriptions</c>: how far the named subscriptions of a book are, and retiring one.</summary>
internal static class SubscriptionCommands
{
    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable)
    {
        var place = new ViewedPlace(variable);
        var list = new Command("list", "Show the lag and problems of named subscriptions. Exits with 1 if one has a problem.");
        var report = new Report<SubscriptionRow>(
            ("name", row => row.Name), ("subscribers", row => row.Subscribers), ("lag", row => row.Behind), ("parked", row => row.Parked),
            ("problem", row => row.Problem));
        report.AddTo(list);
        list.Runs(place, async (book, words, token) =>
        {
            var rows = await book.SubscriptionsAsync(token).ConfigureAwait(false);
            await report.WriteAsync(words, rows, "No subscriptions found.").ConfigureAwait(false);
            return rows.Any(row => row.Problem is not null) ? 1 : 0;
        });
        return new Command("subscriptions", "List named subscriptions and retire unused ones.") { list, Retire(variable) };
    }

    private static Command Retire(Func<string, string?> variable)
    {
        var place = new ViewedPlace(variable, isWritable: true);
        var name = new Argument<string>("name") { Description = "The subscription." };
        var retire = new Command("retire", "Delete an unused subscription, with its position and its parked events.") { name };
        return retire.Runs(place, async (book, words, token) =>
        {
            var given = words.GetRequiredValue(name);
            await book.RetireSubscriptionAsync(given, token).ConfigureAwait(false);
            await words.InvocationConfiguration.Output.WriteLineAsync($"'{given}' is retired.").ConfigureAwait(false);
        }, readsAll: false);
    }
}
