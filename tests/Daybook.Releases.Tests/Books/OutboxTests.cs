using Daybook.Reactions;
using Daybook.Releases.Accounts;
using Daybook.Releases.Queued;
using Daybook.Releases.Removals;
using Daybook.Releases.Tests.Support;
using Daybook.Servers.Debian;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Releases.Tests.Books;

/// <summary>Rows and dead letters that each release left in its outboxes.</summary>
[Integration, Collection(nameof(SharedPostgres))]
public sealed class OutboxTests(SharedPostgres postgres)
{
    public static TheoryData<string, string> Books => Fixture.Of("outboxes-postgres");

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Books))]
    public async Task Waiting_rows_are_sent_once_and_letters_can_be_replayed(string release, string name)
    {
        using var fixture = await postgres.LoadAsync(release, name);
        await SampleAssert.IsWholeAsync(fixture.Sample);
        using var host = await ((OutboxesSample)fixture.Sample).StartAsync();
        var book = host.Services.GetRequiredService<IDaybook>();
        var deadLetters = host.Services.GetRequiredService<IDeadLetters>();

        foreach (var key in OutboxesSample.Keys)
            await Wait.UntilAsync(async () => (await book.ReadAsync<Order>(key)).State is not null, "the last row was sent");
        var letters = await deadLetters.ListAsync();
        foreach (var letter in letters)
            await deadLetters.ReplayAsync(letter.Reaction, letter.Stream, letter.Version);

        Assert.Equal(2, letters.Count);
        Assert.Equal(200 + 1 - 60, (await book.ReadAsync<Account>("bank")).State!.Balance);
        foreach (var key in OutboxesSample.Keys)
        {
            Assert.Equal(30 + 7, (await book.ReadAsync<Account>(key)).State!.Balance);
            Assert.Equal(new Order("Ada", "ü", 1), (await book.ReadAsync<Order>(key)).State);
            var metadata = (await book.Streams.ReadAsync(StreamId.For("order", key)).SingleAsync()).Metadata;
            Assert.Equal("request", metadata.CorrelationId);
        }
        await host.StopAsync();
    }
}
