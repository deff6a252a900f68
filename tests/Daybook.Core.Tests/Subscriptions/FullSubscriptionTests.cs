using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Reading;
using Daybook.Servers;

namespace Daybook.Core.Tests.Subscriptions;

/// <summary>The record of a subscription fills up with the parked events beyond its limit of dead letters.</summary>
public sealed class FullSubscriptionTests
{
    private readonly LogLines _log = new();

    [Fact]
    public async Task Warning_comes_while_there_is_room_and_ends_when_events_are_dropped()
    {
        await using var book = await Books.Builder(options: o => o.Partitions = 1).ConfigureProjections(o => o with { MaxDeadLetters = 1 })
            .OpenAsync(logging: _log);
        var mailer = new Mailer(book, next =>
        {
            next.Park(new string('ä', 200)); // six bytes each
            return Task.CompletedTask;
        });
        await ParkAsync(book, 20);
        Assert.Empty(Logged("Subscription mails"));

        await ParkAsync(book, 10);
        Assert.StartsWith("Warning: Subscription mails takes 3", Assert.Single(Logged("Subscription mails")), StringComparison.Ordinal);
        await mailer.StopAsync();

        foreach (var parked in await book.Streams.ParkedAsync("mails"))
            await book.Streams.DropAsync(parked);
        Assert.Single(Logged("Subscription mails has enough room"));
    }

    private static async Task ParkAsync(Book book, int events)
    {
        var all = (await book.Streams.ParkedAsync("mails")).Count + events;
        for (var i = 0; i < events; i++)
            await ReadingBed.AppendAsync(book, "log/1");
        await Wait.UntilAsync(async () => (await book.Streams.ParkedAsync("mails")).Count == all, "the events are parked");
    }

    private IEnumerable<string> Logged(string text) => _log.Lines.Where(line => line.Contains(text, StringComparison.Ordinal));
}
