using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Cli.Events;
using Daybook.Cli.Progress;
using Daybook.Cli.Reports;
using Daybook.Cli.Views;
using Daybook.Core.Operations;

namespace Daybook.Cli.Streams;

/// <summary><c>daybook streams</c>: the streams of a book, and the events of one.</summary>
internal static class StreamCommands
{
    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable) =>
        new("streams", "List and read streams.") { List(variable), Read(variable) };

    private static Command List(Func<string, string?> variable)
    {
        var (place, tenant) = (new ViewedPlace(variable), new TenantOption());
        var prefix = new Argument<string>("prefix") { Description = "A prefix of the stream names, such as order/.",
            DefaultValueFactory = _ => "" };
        var report = new Report<StreamReport>(("stream", each => each.Stream), ("version", each => each.Version),
            ("partition", each => each.Partition));
        var command = new Command("list", "List streams and their event counts.") { prefix };
        tenant.AddTo(command);
        report.AddTo(command);
        return command.Runs(place, async (book, words, token) =>
        {
            book.OnlyTenant = tenant.Name(words);
            var (start, isOfTenant) = (tenant.Prefix(words, words.GetRequiredValue(prefix)), tenant.Filter(words));
            using var found = new SortedStreams(SortedStreams.WithinHeap);
            await ProgressLines.RunAsync(words.InvocationConfiguration.Error, "streams", book.StreamsAsync(start, token), async streams =>
            {
                await foreach (var stream in streams.Where(each => isOfTenant(each.Stream)).ConfigureAwait(false))
                    found.Add(stream);
                return found;
            }).ConfigureAwait(false);
            await report.WriteAsync(words, found,
                start.Length == 0 ? "No streams found." : $"No streams found with the prefix '{start}'.").ConfigureAwait(false);
        });
    }

    private static Command Read(Func<string, string?> variable)
    {
        var (place, lines, tenant) = (new ViewedPlace(variable), new EventLines(), new TenantOption());
        var name = new Argument<string>("stream") { Description = "The stream name, such as order/42." };
        var from = new Option<long>("--from") { HelpName = "VERSION", Description = "The first event to show.",
            DefaultValueFactory = _ => 1 };
        var last = new Option<int?>("--last") { HelpName = "N", Description = "Only the last N events." };
        var command = new Command("read", "Show a stream's events, oldest first. Exits with 1 if it has none.") { name, from, last };
        tenant.AddTo(command);
        lines.AddTo(command);
        return command.Runs(place, async (book, words, token) =>
        {
            var stream = tenant.Stream(words, words.GetRequiredValue(name));
            var events = book.EventsAsync(stream, words.GetValue(from), words.GetValue(last), token);
            return await lines.WriteAsync(words, events, $"No events found in stream '{stream}'.").ConfigureAwait(false) > 0 ? 0 : 1;
        });
    }
}
