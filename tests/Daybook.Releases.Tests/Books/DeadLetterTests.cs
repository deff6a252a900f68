using Daybook.Releases.Accounts;
using Daybook.Releases.DeadLetters;
using Daybook.Releases.Tests.Support;

namespace Daybook.Releases.Tests.Books;

/// <summary>The copies of events that a release has stored in dead letters.</summary>
public sealed class DeadLetterTests
{
    public static TheoryData<string, string> Books => Fixture.Of("dead-letters");

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Replay_delivers_each_stored_event_once_with_its_original_id(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        var sample = (DeadLettersSample)fixture.Sample;
        sample.Receipts.IsFixed = true;
        var ids = await ReplayAllAsync(sample);
        await using var reopened = await sample.OpenAsync();

        var handled = sample.Receipts.Handled;
        Assert.Empty(await reopened.DeadLetters.ListAsync());
        Assert.Equal(ids, handled.Select(each => each.Id.Value));
        Assert.Equal([new Moved(2, "ü failed-again"), new Moved(3, DeadLettersSample.LargeMemo), new Moved(1, "ü plain")],
            handled.Select(each => (Moved)each.Event));
        Assert.Equal(["t failed-again ada", "t large ada", "t plain ada"],
            handled.Select(each => each.Recorded.Metadata).Select(each => $"{each.Tenant} {each.CorrelationId} {each.Headers!["user"]}"));
    }

    /// <returns>The idempotency id of each letter.</returns>
    private static async Task<Guid[]> ReplayAllAsync(Sample sample)
    {
        await using var book = await sample.OpenAsync();
        var letters = await book.DeadLetters.ListAsync();
        Assert.Equal([2, 1, 1], letters.Select(letter => letter.Attempts));
        foreach (var letter in letters)
            Assert.Null((await book.DeadLetters.ReplayAsync(letter.Reaction, letter.Stream, letter.Version)).Error);
        return [.. letters.Select(letter => letter.Id)];
    }
}
