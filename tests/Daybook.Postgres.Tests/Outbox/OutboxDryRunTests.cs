namespace Daybook.Postgres.Tests.Outbox;

public sealed class OutboxDryRunTests
{
    private const string Card = "4111-1111-1111-1111";

    [Fact]
    public async Task Dry_run_reports_the_rows_and_letters_that_change_or_keep_the_value()
    {
        await using var club = new ClubHost();
        await club.StartAsync();
        await club.RelayAsync(new Jot("ann", Card));
        club.Doorman.Rejects = true;
        await club.RelayAsync(new Jot("ann", Card));
        await club.RelayAsync(new Jot("bob", Card));
        await club.EmptiedAsync();
        club.Doorman.Holds = _ => true;
        await club.QueueAsync(new Jot("ann", Card), options: new() { CorrelationId = Card });
        await club.QueueAsync(new Sign("bob", Card)); // encrypted
        using (club.Book.EnterTenant("north"))
            await club.QueueAsync(new Jot("ann", Card));
        await club.InsertAsync("x", "{");
        var rows = await club.RowsAsync();

        var report = await club.Book.Admin.PreviewRedactionAsync(new(new("diary/ann"), [1], [new("text", "#")], "a test"));

        Assert.Equal("Commands in the outbox: 1. Dead letters of the outbox: 1.", string.Join(' ', report.OtherChanges));
        Assert.Equal(4, report.Remains.Count);
        var text = report.ToString();
        Assert.Matches("Not changed: The dead letter of version 1 of 'daybook.outbox/.+' has an old value in its command", text);
        Assert.Matches("Not changed: The outbox row '.+' has an old value in its command", text);
        Assert.Matches("Not changed: The outbox row '.+' has an old value in its metadata", text);
        Assert.Matches("Not changed: The outbox row 'x' could not be searched", text);
        Assert.DoesNotMatch(Card, text);
        Assert.Equal(rows, await club.RowsAsync());
    }
}
