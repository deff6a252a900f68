using System.Text;
using Daybook.Core.Features;
using Daybook.Servers;

namespace Daybook.Postgres.Tests.Outbox;

/// <summary>Removals in a process that runs without the book's outbox.</summary>
public sealed class MissingOutboxTests
{
    private const string Card = "4111-1111-1111-1111", Missing = "The outbox 'ClubDb' cannot be searched";

    private static readonly RedactionRequest s_redaction = new(new("diary/ann"), [1], [new("text", "#")], "a test");

    [Fact, Soak]
    public async Task Redaction_waits_visibly_until_the_owner_has_the_outbox()
    {
        await using var club = new ClubHost();
        await club.StartAsync();
        await club.RelayAsync(new Jot("ann", Card));
        club.Doorman.Holds = _ => true;
        await club.QueueAsync(new Jot("ann", Card));
        await RestartAsync(club, hasOutbox: false);

        await club.Book.Client.Redactions.StartAsync(s_redaction, () => Task.CompletedTask, default);
        await Wait.UntilAsync(
            () => club.Book.Jobs.Status().Any(job => job.Reason?.Contains(Missing, StringComparison.Ordinal) == true), "it has said why");
        await RestartAsync(club, hasOutbox: true);
        await Wait.UntilAsync(async () => await club.Book.Client.Removals.ListAsync(default) is [], "the redaction is complete");

        Assert.DoesNotMatch(Card, Assert.Single(await club.RowsAsync()));
    }

    [Fact]
    public async Task Redaction_edits_the_letters_of_a_retired_outbox()
    {
        await using var club = new ClubHost();
        await club.StartAsync();
        await club.RelayAsync(new Jot("ann", Card));
        club.Doorman.Rejects = true;
        await club.RelayAsync(new Jot("ann", Card));
        club.Doorman.Rejects = false;
        var record = await club.Book.Storage.Value!.Coordinator.ReadAsync("features/outboxes");
        Assert.Equal("""{"format":1,"names":["ClubDb"]}""", Encoding.UTF8.GetString(record!.Value.Span));
        await Assert.ThrowsAsync<DaybookException>(() => club.Book.Admin.RetireOutboxAsync(nameof(ClubDb)).AsTask());
        await RestartAsync(club, hasOutbox: false);
        Assert.Matches(Missing, $"{await club.Book.Admin.PreviewRedactionAsync(s_redaction)}");

        Assert.False(await club.Book.Admin.RetireOutboxAsync("other"));
        Assert.True(await club.Book.Admin.RetireOutboxAsync(nameof(ClubDb)));
        await club.Book.Admin.RedactAsync(s_redaction).AsTask().WaitAsync(Wait.Limit);

        await RestartAsync(club, hasOutbox: true);
        Assert.True((await club.ReplayAsync(await club.LetterAsync())).Succeeded);
        Assert.Equal("##", await club.TextAsync("ann"));
    }

    private static Task RestartAsync(ClubHost club, bool hasOutbox)
    {
        club.HasOutbox = hasOutbox;
        return club.StartAsync();
    }
}
