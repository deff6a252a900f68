using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Cli.Reports;
using Daybook.Cli.Views;
using Daybook.Core.Log;
using Daybook.Core.Operations;
using Daybook.Scheduling;

namespace Daybook.Cli.Projections;

/// <summary><c>daybook subscriptions</c>: how far the named subscriptions of a book are, and retiring one.</summary>
internal static class SubscriptionCommands
{
    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable)
    {
        var (place, list) = (new ViewedPlace(variable), new Command("list", "Show the lag and parked events of named subscriptions."));
        var report = new Report<SubscriptionRow>(
            ("name", row => row.Name), ("subscribers", row => row.Subscribers), ("lag", row => row.Behind), ("parked", row => row.Parked));
        report.AddTo(list);
        place.AddTo(list);
        list.SetAction(async (words, token) =>
        {
            await using var book = await place.OpenAsync(words, token).ConfigureAwait(false);
            var rows = await book.SubscriptionsAsync(token).ConfigureAwait(false);
            await report.WriteAsync(words, rows, "No subscriptions found.").ConfigureAwait(false);
        });
        return new Command("subscriptions", "List named subscriptions and retire unused ones.") { list, Retire() };
    }

    private static Command Retire()
    {
        var (place, name) = (new BookPlace { IsWritable = true }, new Argument<string>("name") { Description = "The subscription." });
        var retire = new Command("retire", "Delete an unused subscription, with its position and its parked events.") { name };
        place.AddTo(retire);
        retire.SetAction(async (words, token) =>
        {
            await using var book = await place.OpenAsync(words, token, readsAll: false).ConfigureAwait(false);
            var given = words.GetRequiredValue(name);
            await StoredSubscription.RetireAsync(book.Stored, given, Scheduler.ThreadPool, TimeProvider.System, token)
                .ConfigureAwait(false);
            await words.InvocationConfiguration.Output.WriteLineAsync($"'{given}' is retired.").ConfigureAwait(false);
        });
        return retire;
    }
}
