using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Projections;
using Daybook.Servers;

namespace Daybook.Core.Tests.DeadLetters;

public sealed class LetterLimitTests
{
    private readonly Billing _billing = new() { Options = new ProjectionOptions { MaxDeadLetters = 2 } };

    [Fact]
    public async Task Reaction_warns_before_the_limit_parks_at_it_and_loses_nothing()
    {
        await using var book = await _billing.OpenAsync();
        var first = await book.ChargeAsync("a", failures: 1);
        Assert.DoesNotContain(_billing.Log.Lines, IsWarning);
        await book.ChargeAsync("a", failures: 1);
        Assert.Contains(_billing.Log.Lines, IsWarning);

        var refused = await Assert.ThrowsAsync<DaybookException>(() => book.ChargeAsync("a", failures: 9));

        var parked = Assert.Single(book.Projections.Status, status => status.State == ProjectionState.Parked);
        Assert.Equal((ErrorCode.PoisonEvent, 4), (refused.Code, parked.ParkedAt!.Version.Value));
        Assert.Contains("no room for another dead letter", parked.Error, StringComparison.Ordinal);

        await book.DropAsync(first);
        book.Projections.Retry(parked.Projection.Name, parked.Partition);
        await book.Projections.WaitForAsync(parked.Projection.Name, parked.ParkedAt.Position);
        Assert.Equal([3, 4], (await book.DeadLetters.ListAsync()).Select(letter => letter.Version.Value));

        static bool IsWarning(string line) => line.Contains("use 2 of 2 slots", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Oldest_replayed_letter_makes_room_for_a_new_one()
    {
        await using var book = await _billing.OpenAsync();
        var (older, newer) = (await book.ChargeAsync("a", failures: 1), await book.ChargeAsync("b", failures: 1));
        await book.ReplayAsync(older);
        _billing.Time.Skip(TimeSpan.FromMilliseconds(1));
        await book.ReplayAsync(newer);

        Assert.NotNull(await book.ChargeAsync("c", failures: 1));

        var kept = Assert.Single(await _billing.EntriesAsync(), entry => !entry.IsPending);
        Assert.Equal(LetterKey.Of(Charge.Name, newer!.Stream, newer.Version, new PartitionMap(1)), kept.Key);
    }

    [Fact]
    public async Task Replayed_letters_and_remains_of_interrupted_writes_are_deleted_in_time_and_pending_letters_never()
    {
        await using var book = await _billing.OpenAsync();
        var pending = await book.ChargeAsync("a", failures: 1);
        await book.ReplayAsync(await book.ChargeAsync("b", failures: 1));
        var interrupted = LetterKey.Of(Charge.Name, new StreamId("wallet/c"), new StreamVersion(2), new PartitionMap(1));
        await _billing.Coordinator.CreateAsync(interrupted.Part(1), LetterPart.ToBytes("AA"));

        await SweepUntilAsync(letters: 2);
        Assert.Single(await _billing.EntriesAsync(), entry => entry.ReplayedAt is not null);

        _billing.Time.Skip(_billing.Options.ReplayedLetterRetention);
        await SweepUntilAsync(letters: 1);
        Assert.Equal([pending!], await book.DeadLetters.ListAsync());
    }

    [Fact]
    public async Task Large_event_counts_once_for_each_part()
    {
        await using var book = await _billing.OpenAsync();
        var (stream, error) = (new StreamId("raw/a"), new TimeoutException());
        EventData[] events = [new("raw", new byte[20_000]), new("raw", new byte[1])];
        await book.Streams.AppendAsync(stream, ExpectedVersion.Any, events, Books.NewId());
        var recorded = await book.Streams.ReadAsync(stream).ToListAsync();

        await book.LocalLetters.AddAsync(Charge.Name, recorded[0], 1, error, default);

        await Assert.ThrowsAsync<PoisonEventException>(
            () => book.LocalLetters.AddAsync(Charge.Name, recorded[1], 1, error, default).AsTask());
        Assert.True(await book.DropAsync(Assert.Single(await book.DeadLetters.ListAsync())));
        Assert.Empty(await _billing.EntriesAsync());
    }

    private Task SweepUntilAsync(int letters) => Wait.UntilAsync(
        async () =>
        {
            _billing.Time.Skip(TimeSpan.FromMinutes(1));
            return (await _billing.EntriesAsync()).Count == letters;
        },
        "the sweep has run");
}
