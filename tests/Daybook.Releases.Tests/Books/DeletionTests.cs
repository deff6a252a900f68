using Daybook.Releases.Accounts;
using Daybook.Releases.Deletions;
using Daybook.Releases.Tests.Support;

namespace Daybook.Releases.Tests.Books;

/// <summary>The sample of deletions and pauses, as this build writes it for its own release.</summary>
public sealed class DeletionTests
{
    [Fact]
    public async Task Deleted_key_stays_closed_and_the_rewound_reaction_repeats_its_events_when_it_is_resumed()
    {
        using var folder = new TemporaryFolder();
        var sample = new DeletionsSample(Directory.CreateDirectory(folder["sample"]).FullName);
        await sample.RecordAsync();

        await SampleAssert.IsWholeAsync(sample);

        await using var book = await sample.OpenAsync();
        var reopened = await book.SendAsync(new Open("deleted"), Step.IdOf(9001));
        Assert.Equal("aggregate-deleted", Assert.IsType<Outcome.Rejected>(reopened).Reason);
        await book.Admin.ResumeConsumerAsync(DeletionsSample.Reaction);
        await book.SettleAsync();
        Assert.Equal(["1", "-3", "2", "1", "-3", "2"], await File.ReadAllLinesAsync(sample.Picked));
    }
}
