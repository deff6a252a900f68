using Daybook.Core.Log;
using Daybook.Servers.Leaks;
using static Daybook.Core.Tests.Redactions.CardBook;

namespace Daybook.Core.Tests.Redactions;

/// <summary>A read as of a time starts from any older snapshot, which it finds through the milestones in the stream index.</summary>
public sealed class RedactedAsOfTests
{
    [Theory, InlineData("[redacted]"), InlineData("a replacement that is much longer than the card was")]
    public async Task States_of_all_times_have_the_new_value_and_the_index_keeps_its_times_and_milestones(string replacement)
    {
        await using var cards = await new CardBook().OpenAsync();
        await cards.SpreadAsync();
        var times = await cards.Book.Streams.ReadAsync(Request.Stream).Select(e => e.Metadata.Time).ToListAsync();
        var (versions, index) = (await ReadAsync(Card), await IndexAsync());
        Assert.True(index.Milestones.Count > 1);
        Assert.NotEqual(default, index.Times);

        await cards.Book.Admin.RedactAsync(Request with { Fields = [new("card", replacement)] });

        for (var opening = 0; opening < 2; opening++, await cards.OpenAsync())
        {
            var kept = await IndexAsync();
            Assert.Equal(index.Times, kept.Times);
            Assert.Equal(index.Milestones, kept.Milestones);
            Assert.Equal(versions, await ReadAsync(replacement));
        }

        async Task<List<StreamVersion>> ReadAsync(string card)
        {
            var found = new List<StreamVersion>();
            foreach (var time in times)
            {
                var read = await cards.Book.ReadAsOfAsync<Payer>("ann", time);
                Assert.Equal(new Payer(card, 13), read.State);
                found.Add(read.Version);
            }
            return found;
        }

        async Task<(StreamTimes Times, HashSet<Milestone> Milestones)> IndexAsync()
        {
            var heads = cards.Book.OwnerOf(new PartitionMap(4).Of(Request.Stream)).Heads;
            var (stream, milestones) = (Request.Stream.Value, new HashSet<Milestone>());
            foreach (var time in times)
            {
                milestones.UnionWith(
                    await heads.ReadAsync(0, (runs, _, token) => runs.MilestonesAsync(stream, time.UtcTicks, token), default));
            }
            return ((await heads.FindAsync([stream], default))[0].Times, milestones);
        }
    }
}
